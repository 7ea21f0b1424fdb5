import { onWarning } from "./api/client.js";
import { Gate } from "./app/gate.js";
import { applyTheme } from "./app/theme.js";
import { showWarning } from "./ui/dialog.js";
import { h, render } from "./ui/dom.js";
import { notice } from "./ui/widgets.js";

applyTheme();
onWarning(showWarning);
render(
  // Without JSON.rawJSON, 64-bit ids would be rounded and an edit could hit the wrong point.
  "rawJSON" in JSON ? h(Gate, null) : notice("bad", "The dashboard needs a newer browser."),
  document.getElementById("app") ?? document.body,
);

// The theme follows the system until the user picks the other one.

const STORAGE_KEY = "sampo.theme";

const systemIsDark = matchMedia("(prefers-color-scheme: dark)");
systemIsDark.addEventListener("change", applyTheme);

/** Also fires `themechange` on the window, for canvases. */
export function applyTheme() {
  document.documentElement.style.colorScheme = localStorage.getItem(STORAGE_KEY) ?? "";
  dispatchEvent(new Event("themechange"));
}

export function toggleTheme() {
  const other = systemIsDark.matches ? "light" : "dark";
  if (localStorage.getItem(STORAGE_KEY) === other) localStorage.removeItem(STORAGE_KEY);
  else localStorage.setItem(STORAGE_KEY, other);
  applyTheme();
}

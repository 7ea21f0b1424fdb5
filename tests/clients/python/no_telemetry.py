"""Switches off usage reports. Import it first: libraries read these variables as they load."""

import os

os.environ.update(
    HAYSTACK_TELEMETRY_ENABLED="false",
    # Overrides the three other variables that make LangChain upload traces.
    LANGSMITH_TRACING_V2="false",
    # qdrant-client loads these two libraries if FastEmbed is installed.
    HF_HUB_DISABLE_TELEMETRY="1",
    ORT_DISABLE_TELEMETRY="1",
)

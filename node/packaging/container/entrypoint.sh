#!/bin/bash
# Starts the server in the image. With QDRANT_ALLOW_RECOVERY_MODE=true, a server that runs out of
# memory while it starts is started once more in recovery mode, so that collections can be deleted.
set -u
[[ ${QDRANT_ALLOW_RECOVERY_MODE:-} == true ]] || exec /sampo/bin/sampo "$@"

readonly heap_exhausted=3 killed=137
marker=${QDRANT_INIT_FILE_PATH:-.qdrant-initialized}
if [[ ! -w $(dirname "$marker") ]]; then
  echo "sampo: QDRANT_ALLOW_RECOVERY_MODE is ignored: set QDRANT_INIT_FILE_PATH to a writable path" >&2
  exec /sampo/bin/sampo "$@"
fi
rm -f "$marker"

/sampo/bin/sampo "$@" &
server=$!
trap 'trap "" TERM INT HUP; kill "$server"; wait "$server"; exit $?' TERM INT HUP
wait "$server"
status=$?

if [[ ! -e $marker ]] && ((status == heap_exhausted || status == killed)); then
  export QDRANT__STORAGE__RECOVERY_MODE="Sampo ran out of memory or was killed while starting. \
Raise the memory limit or delete collections, then restart it."
  echo "sampo: the start failed with exit code $status; restarting in recovery mode" >&2
  exec /sampo/bin/sampo "$@"
fi
exit "$status"

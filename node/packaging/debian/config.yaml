# /usr/lib/sampo/conf/config.yaml lists all settings. Apply changes with `systemctl restart sampo`.

service:
  # Only this machine can connect. Set api_key before you change this to 0.0.0.0.
  host: 127.0.0.1
  api_key: null

storage:
  # A path outside /var/lib/sampo also needs ReadWritePaths= and RequiresMountsFor= in
  # `systemctl edit sampo`.
  storage_path: /var/lib/sampo/storage
  snapshots_path: /var/lib/sampo/snapshots

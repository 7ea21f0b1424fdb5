# Sample settings for a server. With RUN_MODE=production, Sampo reads ./config/production.yaml.

log_level: INFO

logger:
  format: json # one object per line, for log collectors

storage:
  storage_path: /var/lib/sampo/storage
  snapshots_path: /var/lib/sampo/snapshots

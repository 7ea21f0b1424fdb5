# Every setting that has an effect, with its built-in value. Copy it to ./config/config.yaml and keep
# what you change; what is missing keeps its built-in value.
#
# Later sources win: config/config.yaml, config/$RUN_MODE.yaml (config/development.yaml), config/local.yaml,
# the file of --config-path, environment QDRANT__SECTION__KEY, environment SAMPO__SECTION__KEY.

log_level: INFO # TRACE, DEBUG, INFO, WARN, ERROR, OFF

logger:
  format: text # or json: one object a line
  on_disk:
    enabled: false
    log_file: ./storage/sampo.log
    log_level: INFO
    format: text

storage:
  storage_path: ./storage
  snapshots_path: ./snapshots
  snapshots_config:
    # local: archives in snapshots_path. links: folders of hard links there, made in moments and packed when fetched.
    # s3: finished archives go to a bucket.
    snapshots_storage: local
    s3_config:
      bucket: null
      prefix: null # a folder in the bucket
      region: null # null: AWS_REGION, AWS_DEFAULT_REGION, or else us-east-1
      access_key: null # null: AWS_ACCESS_KEY_ID
      secret_key: null # null: AWS_SECRET_ACCESS_KEY
      endpoint_url: null # null: AWS_ENDPOINT, or else Amazon's; for others http://host:port
  temp_path: null # null: beside the data

  quotas: # beyond them nodes take no more data; PUT /quotas changes them for all peers
    enabled: false
    max_resident_memory_percent: null # without mapped files
    max_disk_usage_percent: null
    release_margin_percent: null # how far usage must fall below the limit again; null: 5

  on_disk_payload: true
  payload:
    memory: null # of new collections: cold or cached
  shard_transfer_method: null # stream_records, snapshot or wal_delta; null: the log for a Dead replica, files for a new one
  node_type: Normal # Listener: replicas here follow the others' writes and answer nobody
  recovery_mode: null # a text: no shard is opened, and who asks for points is told this text

  wal:
    wal_capacity_mb: 32
    wal_segments_ahead: 0
    wal_retain_closed: 1
    # When a logged write is forced to the disk. always: before it is acknowledged. interval: a few times
    # a second, a power cut may lose the last ones. never: when the operating system likes.
    fsync: always
    # What the log keeps at least behind the flushes of the shards, so that a replica that was away gets only
    # what it missed. Up to 64 MiB more, and less where the disk is full. 0: nothing.
    history_mb: 256

  performance:
    max_search_threads: 0 # 0: by the number of processors
    optimizer_cpu_budget: 0 # 0: half of the processors, and all while nobody searches or writes; negative: leave that many processors free
    update_rate_limit: null # requests of clients that change points, at one time; others wait; null: no limit
    incoming_shard_transfers_limit: 1 # of a collection to one peer, beyond which no Dead replica is brought back; null: no limit
    outgoing_shard_transfers_limit: 1 # the same from one peer

  optimizers_overwrite: null # keys of optimizers that hold on this node, whatever collections say

  # What a collection gets where its creator says nothing.
  optimizers:
    deleted_threshold: 0.2 # share of deleted rows above which a segment is rewritten
    vacuum_min_vector_number: 1000
    default_segment_number: 0 # 0: by the number of processors
    max_segment_size_kb: null
    indexing_threshold_kb: 10000
    flush_interval_sec: 5
    max_optimization_threads: null
  hnsw_index:
    m: 16
    ef_construct: 100
    full_scan_threshold_kb: 10000
    max_indexing_threads: 0
    on_disk: false
    memory: null # cold, cached or pinned
  collection:
    vectors:
      on_disk: null
      memory: null # cold or cached
    quantization: null # as quantization_config, such as {scalar: {type: int8}}
    replication_factor: 1
    write_consistency_factor: 1
    shard_number: null # of a collection, or of each of its shard keys; null: by the number of peers, 1 for a shard key
    shard_number_per_node: null # times the number of peers; null: 1
    strict_mode: # limits for requests, by the names that strict_mode_config has; a collection's own count first
      enabled: null

service:
  host: 0.0.0.0
  http_port: 6333
  grpc_port: 6334 # null: no gRPC
  max_request_size_mb: 32
  memory_budget_percent: 80 # of the heap above 48 MiB; shared by requests, unapplied writes and indexes
  enable_cors: true
  hardware_reporting: false # answers tell the bytes that a request has read, written and compared
  slow_query_secs: 1.2 # a read that takes longer for want of a payload index is told by GET /issues
  enable_snapshot_url_recovery: true # snapshots may be restored from servers that a request names
  api_key: null # clients show it as api-key: … or Authorization: Bearer …; null: everybody may do everything
  alt_api_key: null # another one for the same, so that keys can be changed without a break
  read_only_api_key: null # one for what changes nothing
  jwt_rbac: false # true: tokens (JWT) that are signed with api_key or alt_api_key open what they name
  enforce_internal_auth: true # the ports between peers demand api_key or alt_api_key, if one is set
  enable_tls: false # of REST and gRPC; then tls.cert and tls.key are needed
  verify_https_client_certificate: false # clients of REST must show a certificate of tls.ca_cert
  metrics_port: null # a port for /metrics alone; http_port has it in any case
  metrics_prefix: null # of the names of metrics, such as my_

# Several nodes as one. The flags --uri and --bootstrap say where this node is and whom it joins.
cluster:
  enabled: false
  peer_id: null # of the very first start; null: a random one
  p2p:
    host: null # the interface for other peers; null: service.host
    port: 6335
    control_port: 0 # of membership and metadata; 0: any free one, which peers tell each other
    max_transfer_mb_per_sec: 0 # of files of replicas that come from other peers; 0: no limit
    enable_tls: false # then all three files of tls are needed
  zone: null # of this node; replicas of a shard go to different zones where there are enough
  balance:
    auto: plan # on: shards move by themselves so that all peers have equally much; plan: GET /cluster/plan tells what to move; off: nothing
    max_transfers: 2 # that may go on when another one begins by itself
  recovery:
    grace_s: 600 # a peer that is silent for longer gets its replicas replaced by others; 0: never
  consensus:
    tick_period_ms: 100
    compact_wal_entries: 128 # 0: never
    bootstrap_timeout_sec: 15 # how long the peer to join is waited for
    max_message_queue_size: 100
    silence_limit_ms: 1500 # after this long without a word the others go on without a peer
  grpc_timeout_ms: 60000 # of a request between peers
  connection_timeout_ms: 2000
  resharding_enabled: true # whether clients may have the number of shards changed

# PEM files of what this node shows to peers and clients.
tls:
  cert: null
  key: null # not encrypted
  ca_cert: null # whose certificates are trusted
  cert_ttl: 3600 # seconds until the files are read again; null: never

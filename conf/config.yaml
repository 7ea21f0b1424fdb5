# Every setting that has an effect, with its default. Copy this file to ./config/config.yaml and
# keep only what you change. Environment variables override it: QDRANT__SERVICE__HTTP_PORT=7333.
#
# docs/reference/configuration.md is generated from the comment above each key.

# Minimum level of log messages.
log_level: INFO

logger:
  # Format of the console log. `json` writes one object per line.
  format: text
  # Overrides the top-level `log_level`.
  log_level: null
  on_disk:
    # Also writes the log to a file.
    enabled: false
    # Path of the file. If unset, `sampo.log` in the storage directory.
    log_file: null
    # Minimum level for the file. If unset, the same as for the console.
    log_level: null
    # Format of the file.
    format: text

# Traces of point requests. OpenTelemetry's `OTEL_…` variables apply where a key is unset.
tracing:
  # Base URL of an OTLP/HTTP receiver, such as `http://collector:4318`. Spans are sent to its path
  # `/v1/traces`. Without it and `OTEL_EXPORTER_OTLP_ENDPOINT`, nothing is traced.
  endpoint: null
  # Headers of each export, such as a key: `name=value,name=value`, with percent-encoded values.
  headers: null
  # Share of the requests without a `traceparent` header that are traced. Without it and
  # `OTEL_TRACES_SAMPLER`, all are.
  sample_ratio: null
  # The `service.name` of the spans. Without it and `OTEL_SERVICE_NAME`, `sampo`.
  service_name: null

service:
  # Address on which REST, gRPC and the metrics port listen. `::` is every IPv4 and IPv6 address,
  # and `0.0.0.0` every IPv4 address. Setting it also changes the default of `keyless_clients`.
  host: null
  # Who is served without a key, besides this machine and the cluster's peers: `loopback` (nobody
  # else), `private`, `any`, or a list of networks. If unset, it is `private` once `host` is set or
  # a peer's address is not local, and otherwise `loopback`.
  keyless_clients: null
  # Web pages that may use the node without a key, besides local ones, such as
  # `https://app.example.com`. Their hosts may also be used as names of the node. `*` is every page.
  keyless_origins: null
  # REST port. 0 selects a free port.
  http_port: 6333
  # gRPC port. 0 selects a free port, and `null` disables gRPC.
  grpc_port: 6334
  # Additional port for only `/metrics` and the health checks, without a key or TLS. It serves the
  # `keyless_clients`.
  metrics_port: null
  # Prefix for the names of Qdrant-compatible metrics, such as `qdrant_`.
  metrics_prefix: null
  # Maximum size of a JSON request body after decompression.
  max_request_size_mb: 32
  # Share of the heap above 48 MiB that requests, unapplied writes and indexes may reserve.
  memory_budget_percent: 80
  # How long an idle REST connection stays open; at least 120. Exceed your load balancer's value.
  http_keep_alive_timeout_sec: 120
  # Age by which a REST or gRPC client is asked to reconnect, to reach new peers. 0 means never.
  max_connection_age_sec: 0
  # Sends the CORS headers that let other pages read responses.
  enable_cors: true
  # Serves the dashboard at `/dashboard`.
  enable_static_content: true
  # Directory to serve there instead, such as Qdrant's web UI. Its files need no API key.
  static_content_dir: null
  # Hides the page for making tokens, in the dashboard and in Qdrant's web UI.
  hide_jwt_dashboard: false
  # Adds the bytes that a request read, wrote and compared to its response.
  hardware_reporting: false
  # A slower read that filters on an unindexed field is reported in `GET /issues`.
  slow_query_secs: 1.2
  # Percent of one core for repeating searches exactly, to measure their recall. With 0, recall is
  # not measured and `sampo_recall` has no effect.
  recall_cpu_percent: 2.0
  # Allows restoring a snapshot from a URL given in the request.
  enable_snapshot_url_recovery: true
  # Key with full access. If no key is set, only the `keyless_clients` are served.
  api_key: null
  # Second key with full access, for key rotation.
  alt_api_key: null
  # Key with read-only access.
  read_only_api_key: null
  # Accepts JSON Web Tokens signed with `api_key` or `alt_api_key`.
  jwt_rbac: false
  # Requires other peers to authenticate with `api_key` or `alt_api_key`, if one is set. Turning
  # it off needs `keyless_clients` or TLS between peers.
  enforce_internal_auth: true
  # Serves REST and gRPC over TLS. Requires `tls.cert` and `tls.key`.
  enable_tls: false
  # Requires REST and gRPC clients to present a certificate signed by `tls.ca_cert`.
  verify_https_client_certificate: false

# PEM files for `service.enable_tls` and `cluster.p2p.enable_tls`.
tls:
  # This node's certificate, followed by any intermediate certificates.
  cert: null
  # The certificate's private key: RSA or EC, unencrypted.
  key: null
  # The CA that signs the certificates of peers and clients. Also trusted for snapshot URLs, buckets
  # and `remotes`.
  ca_cert: null
  # Seconds after which the files are reloaded. `null` disables reloading.
  cert_ttl: 3600

audit:
  # Logs every request except health checks and scrapes as a line of JSON.
  enabled: false
  # Destination of the lines. `both` means files and standard output.
  output: file
  # Directory of the audit log. It does not follow `storage.storage_path`.
  dir: ./storage/audit
  # How often a new file starts.
  rotation: daily
  # Number of files to retain, at least two. 0 retains all.
  max_log_files: 7
  # Takes the client address from `Forwarded` or `X-Forwarded-For`. Use it only behind a proxy that
  # sets or removes both.
  trust_forwarded_headers: false
  # Logs the request's path as `api`. A failed authentication always has it.
  log_api: true

storage:
  # Directory for all data. In the root of Sampo's sources, the default means `./data`, unless
  # `./storage` already holds data.
  storage_path: ./storage
  # Directory for snapshots and backups.
  snapshots_path: ./snapshots
  # Maximum number of collections. If unset, unlimited.
  max_collections: null
  # Default for new collections. `false` preloads payloads into the page cache.
  on_disk_payload: true
  # Default transfer method. If unset, `wal_delta` for a Dead replica and `snapshot` for a new one.
  shard_transfer_method: null
  # A `Listener` gets an extra replica of each new shard, which serves no reads and delays no write.
  node_type: Normal
  # If set, the node opens no shard, and requests for points fail with this message.
  recovery_mode: null
  # Overrides `storage.optimizers` and the settings of every collection on this node.
  optimizers_overwrite: null

  payload:
    # Default page cache policy for the payloads of new collections.
    memory: null

  snapshots_config:
    # `local` stores tar files in `snapshots_path`, `links` stores directories of hard links there,
    # and `s3`, `gcs` (or `gcp`) and `azure` store tar files in a bucket of that cloud.
    snapshots_storage: local
    # Seconds between two writes to the archive of a collection with `sampo_changes`. The loss of
    # all disks costs up to two intervals of writes.
    archive_interval_sec: 5
    s3_config:
      # Name of the bucket. Required for `s3`.
      bucket: null
      # Prefix of all object keys. Qdrant's start with its `snapshots_path`, such as `snapshots`.
      prefix: null
      # If unset, `AWS_REGION`, then `AWS_DEFAULT_REGION`, then `us-east-1`.
      region: null
      # If unset, `AWS_ACCESS_KEY_ID`, then the role of the pod, container or instance.
      access_key: null
      # If unset, `AWS_SECRET_ACCESS_KEY`.
      secret_key: null
      # If unset, `AWS_ENDPOINT_URL_S3`, then `AWS_ENDPOINT`, then `AWS_ENDPOINT_URL`, then Amazon's
      # endpoint for the region.
      endpoint_url: null
      # Whether `endpoint_url` is the URL of the bucket itself, such as `https://BUCKET.HOST`. If
      # unset, `AWS_VIRTUAL_HOSTED_STYLE_REQUEST`, then false.
      endpoint_has_bucket: null
    gcs_config:
      # Name of the bucket. Required for `gcs`. If unset, `GOOGLE_BUCKET`, then
      # `GOOGLE_BUCKET_NAME`.
      bucket: null
      # Prefix of all object names. Qdrant adds its `snapshots_path` to it, such as `snapshots`.
      prefix: null
      # File with the key of a service account. If unset, `GOOGLE_SERVICE_ACCOUNT`, then
      # `GOOGLE_SERVICE_ACCOUNT_PATH`.
      service_account_path: null
      # The content of such a file. If unset, `GOOGLE_SERVICE_ACCOUNT_KEY`.
      service_account_key: null
      # File with application credentials, also of a federated identity. If unset,
      # `GOOGLE_APPLICATION_CREDENTIALS`, then the login of `gcloud`, then the metadata server.
      application_credentials_path: null
      # If unset, `GOOGLE_BASE_URL`, then Google's endpoint. For an emulator that needs no
      # credentials, also set `GOOGLE_SKIP_SIGNATURE=true`.
      endpoint_url: null
    azure_config:
      # Name of the storage account. Required for `azure`. If unset, `AZURE_STORAGE_ACCOUNT_NAME`.
      account: null
      # Name of the container. Required for `azure`. If unset, `AZURE_CONTAINER_NAME`.
      container: null
      # Prefix of all blob names. Qdrant adds its `snapshots_path` to it, such as `snapshots`.
      prefix: null
      # If unset, `AZURE_STORAGE_ACCOUNT_KEY`, then `AZURE_STORAGE_ACCESS_KEY`, then
      # `AZURE_STORAGE_MASTER_KEY`.
      access_key: null
      # A shared access signature that allows reading, writing, deleting and listing. If unset,
      # `AZURE_STORAGE_SAS_TOKEN`, then `AZURE_STORAGE_SAS_KEY`.
      sas_token: null
      # The application or managed identity. If unset, `AZURE_STORAGE_CLIENT_ID`, then
      # `AZURE_CLIENT_ID`.
      client_id: null
      # The application's secret. If unset, `AZURE_STORAGE_CLIENT_SECRET`, then
      # `AZURE_CLIENT_SECRET`.
      client_secret: null
      # The application's tenant. If unset, `AZURE_STORAGE_TENANT_ID`, then `AZURE_TENANT_ID`.
      # `AZURE_AUTHORITY_HOST` selects the login server of another cloud.
      tenant_id: null
      # URL of the account. If unset, `AZURE_STORAGE_ENDPOINT`, then `AZURE_ENDPOINT`, then
      # `https://ACCOUNT.blob.core.windows.net`. `http` needs `access_key` or `sas_token`.
      endpoint_url: null

  # A node over a quota rejects new data. `PUT /quotas` overrides these values on all peers.
  quotas:
    # Enforces the quotas.
    enabled: false
    # Limit on resident memory without mapped files, relative to the machine or container.
    max_resident_memory_percent: null
    # Limit on the usage of the storage volume.
    max_disk_usage_percent: null
    # How far usage must fall below a limit before writes resume. If unset, 5.
    release_margin_percent: null

  # The page cache that the shards' files may take. If they exceed it, searches keep only codes and
  # graphs in memory. If unset, what other processes and the container's limit leave.
  page_cache_mb: null
  # Rate at which the checksums of stored files are verified in the background, starting a minute
  # after startup and then weekly. 0 turns the scrub off.
  scrub_mb_per_sec: 16
  # Seconds within which deleted and overwritten data leave the segments and the WAL. Every segment
  # with such data is rewritten that often, and then enters the next backup whole.
  erase_deleted_within_sec: 604800
  # Seconds for which a deleted collection or shard key can be restored, up to a quarter of
  # erase_deleted_within_sec. Its files go earlier if the disk is low. 0 deletes them at once.
  keep_deleted_sec: 86400
  # Seconds in which no fsync has finished, after which the disk counts as hung. Beside a healthy
  # majority, writes then stop waiting for this peer, and it is not ready.
  disk_stall_limit_sec: 7
  residency:
    # Seconds without requests after which a replica closes its files, until the next request. A
    # replica with more than 10 MiB of points waits ten times as long. 0 means never.
    idle_sec: 60
    # Replicas that this node keeps open; the least recently used ones close first. 0 derives the
    # number from the heap and from the limits on open files and memory mappings.
    max_open_replicas: 0
  # Rehearses searches and writes once per start, so that the first ones of clients are fast.
  warm_up: true

  wal:
    # `always` syncs the WAL before a write is acknowledged. `interval` syncs a few times per
    # second, and `never` leaves it to the operating system; both can lose writes on power failure.
    fsync: always
    # WAL retained after a flush, from which lagging replicas catch up. The node retains up to
    # 64 MiB more, and less when the disk is full. A standalone node retains none.
    history_mb: 256
    # The most WAL that the node retains for collections with `sampo_changes`, also if it is
    # standalone. It never retains more than the disk has free.
    changes_mb: 4096
    # Only reported in collection info.
    wal_capacity_mb: 32
    # Only reported in collection info.
    wal_segments_ahead: 0
    # Only reported in collection info.
    wal_retain_closed: 1

  performance:
    # Threads for reads. 0 means one per CPU.
    max_search_threads: 0
    # Timeout of a read that specifies none.
    search_timeout_sec: 60
    # CPUs for merges and index builds. 0 means half of them, or all while the node is idle. A
    # negative value leaves that many free.
    optimizer_cpu_budget: 0
    # Maximum number of concurrent client updates; further ones wait, except for one of each
    # collection. If unset, unlimited.
    update_rate_limit: null
    # Concurrent replica recoveries to one peer, per collection. `null` means unlimited.
    # Small shards have 32 times this limit.
    incoming_shard_transfers_limit: 1
    # Concurrent replica recoveries from one peer, per collection. `null` means unlimited.
    # Small shards have 32 times this limit.
    outgoing_shard_transfers_limit: 1

  # Defaults for `optimizers_config` of new collections. The suffix `_kb` is optional.
  optimizers:
    # Fraction of deleted points above which a segment is vacuumed.
    deleted_threshold: 0.2
    # Minimum number of points in a segment that is vacuumed by point count.
    vacuum_min_vector_number: 1000
    # Target number of segments per shard. 0 means half the number of CPUs, from 2 to 8.
    default_segment_number: 0
    # Maximum size of a merged segment. If unset, 2 to 4 GB by the CPUs, but at most the heap.
    max_segment_size_kb: null
    # Only reported in collection info: vectors are always memory-mapped.
    memmap_threshold_kb: null
    # Size of a segment's vectors at which it gets a vector index. 0 disables indexing.
    indexing_threshold_kb: 10000
    # Interval between flushes. It applies to all collections on this node.
    flush_interval_sec: 5
    # 0 disables optimization. Otherwise each shard runs one optimization at a time.
    max_optimization_threads: null
    # Hides points beyond the indexing threshold from reads until they are indexed.
    prevent_unoptimized: null

  # Defaults for `hnsw_config` of new collections. The suffix `_kb` is optional.
  hnsw_index:
    # Connectivity of the graph: more improves recall and takes more space. 0 builds no graph.
    m: 16
    # Beam width of a build, and of a search without `hnsw_ef`.
    ef_construct: 100
    # A search scans instead of using the graph if the matching vectors are smaller than this.
    full_scan_threshold_kb: 10000
    # Maximum number of threads that build one graph. 0 leaves it to `optimizer_cpu_budget`.
    max_indexing_threads: 0
    # `true` means `memory: cold`, unless `memory` is set.
    on_disk: false
    # Page cache policy for the graph.
    memory: null
    # Additional links between the points of one tenant. If unset, none.
    payload_m: null
    # Stores quantized vectors beside the links, for faster searches and a larger index.
    inline_storage: null
    # `hnsw` inserts points one by one. If unset or `auto`, large segments are built in bulk.
    indexing_algorithm: null
    # Replaces the default `ef_construct` with 64, 100, 200 or 400.
    indexing_effort: null

  # Defaults for new collections.
  collection:
    # Replicas of each shard. If unset, 2, or 1 until the cluster has a second peer.
    replication_factor: null
    # Replicas that must log a write for it to succeed.
    write_consistency_factor: 1
    # Shards per collection or shard key. If unset, a collection follows `shard_number_per_node`,
    # and a shard key gets one.
    shard_number: null
    # Shards of a collection per peer. If unset, 1.
    shard_number_per_node: null
    # Default `quantization_config`. Set one kind, such as `{scalar: {type: int8}}`.
    quantization: null
    # Default `strict_mode_config`. A collection's own values take precedence.
    strict_mode: null
    vectors:
      # `true` means `memory: cold`, unless `memory` is set.
      on_disk: null
      # Page cache policy for dense vectors.
      memory: null

cluster:
  # Runs the node as a peer. `--uri` gives its address, and `--bootstrap` a peer to join.
  enabled: false
  # Id that the peer takes on its first start. If unset, a random one.
  peer_id: null
  # Failure domain of this peer. Replicas of a shard go to different zones where possible.
  zone: null
  # Timeout for connecting to another peer.
  connection_timeout_ms: 2000
  # Allows clients to change the number of shards.
  resharding_enabled: true
  # Lets a peer that reaches fewer than half of the voters serve reads and writes, as in Qdrant. Its
  # reads can be stale, its writes are lost with its disk, and a condition can have two winners.
  serve_in_minority: false
  p2p:
    # Address on which both peer ports listen. If unset, `service.host`.
    host: null
    # Port for data, Raft and heartbeats.
    port: 6335
    # Port of the control plane. 0 selects a free port; set it if a firewall separates the peers.
    control_port: 0
    # Uses mutual TLS between peers. Requires `tls.cert`, `tls.key` and `tls.ca_cert`.
    enable_tls: false
    # Rate limit for replica files that this peer downloads and points that it sends to other
    # shards. 0 means unlimited.
    max_transfer_mb_per_sec: 0
  balance:
    # `on` moves shards to balance the peers, `plan` only proposes moves in `GET /cluster/plan`,
    # and `off` does neither.
    auto: plan
    # The balancer starts no transfer while this many are running. Small shards have a separate
    # limit, 32 times as high.
    max_transfers: 2
    # Mean shard size above which a collection is split, or with `auto: plan` proposed for a split.
    # 0 means never.
    max_shard_size_mb: 0
  recovery:
    # Seconds after which a replica that is out of service is rebuilt elsewhere. 0 means never.
    grace_s: 600
    # Seconds for which a peer keeps the files that a move or a resharding has given away, so that
    # volume snapshots from that period can be restored together.
    retain_s: 120
  consensus:
    # Time without a heartbeat after which a peer is considered down. Under a CPU limit of less
    # than one core, the default grows in proportion, up to tenfold.
    silence_limit_ms: 1500
    # Maximum number of Raft voters; the other peers are learners. Use one odd number on all peers.
    max_voters: 5
    # How long a joining peer waits for the bootstrap peer. The default grows like that of
    # `silence_limit_ms`.
    bootstrap_timeout_sec: 15
    # Number of applied entries after which the Raft log is compacted. 0 means never. It is
    # raised automatically for a catalog of more than a megabyte.
    compact_wal_entries: 128
    # Only reported in telemetry. Use `silence_limit_ms` to tune failure detection.
    tick_period_ms: 100

# Other clusters that this one may follow as a standby, or become the standby of in a switchover.
# Every peer needs the same sections.
remotes:
  # One section for each cluster. Replace `name` with a name of your choice, for `sampo follow`.
  name:
    # URLs of its REST port: of a load balancer, or of several peers, which are tried in turn. A
    # private CA goes in `tls.ca_cert`.
    urls: null
    # Its API key. A switchover needs one with full access.
    api_key: null

# Model servers that embed and rerank texts. Without `address` and `providers`, only the built-in
# BM25 is available.
inference:
  # URL of a service with Qdrant's inference protocol. It gets all models that no provider has.
  address: null
  # Token for that service. The `sub` claim of a client's JWT takes precedence.
  token: null
  # Seconds that a request may wait for a model server, including the time in its queue.
  timeout: 600
  # Maximum number of inputs in one call to a model server. A call that it rejects is halved.
  batch_size: 32
  # Concurrent calls to each model server for updates, and as many for queries and for reranking.
  concurrency: 4
  # Size of the cache of query embeddings, and of the one that holds the vectors of failed updates
  # for their repeats. 0 turns both off.
  cache_mb: 16
  providers:
    # One section for each OpenAI-compatible server. Replace `name` with a name of your choice;
    # clients then ask for its models as `NAME/MODEL`.
    name:
      # Base URL, such as `http://localhost:11434/v1`. Sampo appends a path such as `/embeddings`.
      url: null
      # Sent as a bearer token, unless the client sends its own key as `NAME-api-key`.
      api_key: null
      # The embedding models that clients may use. If unset, any.
      embedding_models: null
      # The models that rerank.
      rerank_models: null
      # The provider's own variant of the API. If unset, `openai`.
      format: null
      # Put before the text of a query, such as `"query: "` for E5.
      query_prefix: null
      # Put before the text of a point, such as `"passage: "` for E5.
      document_prefix: null
      # Added to the calls that embed queries, such as `{task: retrieval.query}` for Jina.
      query_options: null
      # Added to the calls that embed points, such as `{task: retrieval.passage}` for Jina.
      document_options: null
      # Overrides `inference.timeout`.
      timeout: null
      # Overrides `inference.batch_size`.
      batch_size: null
      # Overrides `inference.concurrency`.
      concurrency: null

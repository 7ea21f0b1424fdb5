/** The parts of the REST API that the dashboard reads. See openapi.json for their meaning. */
declare namespace Api {
  /** A point id or a shard key. */
  type Id = number | string | RawNumber;

  interface Envelope {
    result?: { omitted_shards?: { collection: string; shard_id: number }[] } | null;
    warnings?: string[];
  }

  interface Access {
    auth_required: boolean;
    global: "m" | "r" | null;
    collections: Record<string, "r" | "prw" | "rw" | "kr" | "krw">;
    shard_keys?: Record<string, Id[]>;
  }

  interface TokenSettings {
    jwt_rbac?: boolean;
    hide_jwt_dashboard?: boolean;
  }

  /** An entry in a token's `access` claim. */
  interface Grant {
    collection: string;
    access: string;
    shard_keys?: Id[];
  }

  interface Overview {
    peer_id: number;
    distributed: boolean;
    leader?: number | null;
    coordinator?: number | null;
    peers: Peer[];
    collections: Collection[];
    removed?: { remaining_peers: string[] };
  }

  interface Peer {
    peer_id: number;
    uri?: string | null;
    version?: string | null;
    zone?: string | null;
    up: boolean;
    ready?: boolean;
    draining: boolean;
    listener: boolean;
    voter: boolean;
    read_latency_sec?: number | null;
    slow: boolean;
    resources?: Resources | null;
  }

  interface Resources {
    cpus: number;
    cpu_load?: number | null;
    disk_used_bytes: number;
    disk_total_bytes: number;
    memory_used_bytes: number;
    memory_total_bytes: number;
    heap_used_bytes: number;
    heap_max_bytes: number;
    requests_per_sec: number;
    uptime_sec: number;
  }

  interface Collection {
    name: string;
    aliases: string[];
    status: "green" | "yellow" | "grey" | "red";
    points_count: number;
    size_bytes: number;
    replication_factor: number;
    shards: Shard[];
    transfers: Transfer[];
    resharding?: Resharding | null;
  }

  interface Shard {
    shard_id: number;
    shard_key?: Id | null;
    replicas: Replica[];
  }

  interface Replica {
    peer_id: number;
    state: string;
    points_count?: number | null;
    size_bytes?: number | null;
    closed?: boolean;
  }

  interface Transfer {
    shard_id: number;
    to_shard_id?: number | null;
    from: number;
    to: number;
    sync: boolean;
    method: string;
    stage: string;
    progress: Progress;
  }

  interface Resharding {
    direction: "up" | "down";
    shard_id: number;
    shard_ids?: number[];
    stage: string;
    progress: Progress;
  }

  interface Progress {
    elapsed_sec: number;
    unit?: "points" | "bytes" | null;
    done?: number | null;
    total?: number | null;
    eta_sec?: number | null;
  }

  interface Event {
    id: number;
    time: string;
    severity: "info" | "warning";
    message: string;
  }

  interface Plan {
    auto: "off" | "plan" | "on";
    steps: Step[];
    draining?: { peer_id: number; error?: string }[];
  }

  interface Step {
    action: "replicate_shard" | "move_shard" | "drop_replica" | "remove_peer" | "start_resharding";
    collection?: string;
    shard_id?: number;
    from_peer_id?: number;
    to_peer_id?: number;
    peer_id?: number;
    shard_number?: number;
    shard_key?: Id;
    why: string;
    automatic: boolean;
  }

  interface CollectionInfo {
    optimizer_status: "ok" | { error: string };
    warnings?: { message: string }[];
    indexed_vectors_count: number;
    segments_count: number;
    config: Config;
    payload_schema: Record<string, { data_type: string; points: number }>;
  }

  interface Config {
    params: {
      vectors?: VectorParams | Record<string, VectorParams>;
      sparse_vectors?: Record<string, object>;
    };
    metadata?: {
      sampo_expiry?: { field: string; after_sec: number } | null;
      text_search?: unknown;
    } | null;
    quantization_config?: object | null;
    strict_mode_config?: {
      enabled?: boolean;
      max_query_limit?: number;
      unindexed_filtering_update?: boolean;
      filter_max_conditions?: number;
    };
  }

  interface VectorParams {
    size: number;
    distance: string;
    datatype?: string;
    multivector_config?: object;
    quantization_config?: object;
  }

  interface Memory {
    vectors: VectorMemory[];
    sparse_vectors: VectorMemory[];
    payload: Usage;
    payload_index: { name: string; usage: Usage }[];
    other: { id_tracker: Usage };
    total: Usage;
    warnings?: string[];
  }

  interface VectorMemory {
    name: string;
    storage: Usage;
    index: Usage;
    quantized?: Usage;
  }

  interface Usage {
    disk_bytes: number;
    ram_bytes: number;
    cached_bytes: number;
  }

  interface Optimizations {
    summary: { queued_optimizations: number; queued_points: number };
    running: { optimizer: string; segments: { points_count: number }[]; progress: Stage }[];
  }

  interface Stage {
    name: string;
    started_at?: string;
    finished_at?: string;
    done?: number;
    total?: number;
    children?: Stage[];
  }

  interface Point {
    id: Id;
    payload?: Record<string, unknown>;
    vector?: unknown;
    score?: number;
    shard_key?: Id;
  }

  interface Page {
    points: Point[];
    next_page_offset?: Id | null;
  }

  interface Matrix {
    ids: Id[];
    offsets_row: number[];
    offsets_col: number[];
  }

  interface Snapshot {
    name: string;
    creation_time: string | null;
    size: number;
  }

  interface Backup extends Snapshot {
    collections: string[];
    added: number;
    schedule?: string;
  }

  interface Standby {
    role: "primary" | "standby";
    remote?: string;
    switching: boolean;
    error?: string;
    collections: StandbyCollection[];
    differences?: StandbyDifference[];
  }

  interface StandbyDifference {
    kind: string;
    name: string;
    description: string;
    remedy?: string;
  }

  interface StandbyCollection {
    name: string;
    state: string;
    lag_sec?: number;
    copied_points: number;
    error?: string;
  }

  interface ArchiveStatus {
    collection: string;
    age_sec?: number;
    overdue: boolean;
    error?: string;
    damage?: string;
  }

  interface Restore {
    collection: string;
    source: "backup" | "snapshot" | "collection" | "archive" | "deleted";
    name?: string;
    stage: string;
    shards_done: number;
    shards_total: number;
    creates_collection: boolean;
    error?: string;
    missing_shards?: number[];
  }

  interface Deleted {
    id: number;
    collection: string;
    shard_key?: Id;
    deleted_at: string;
    expires_at: string;
  }

  interface Verification {
    shards: number;
    files: number;
  }

  interface Schedule {
    name: string;
    collections: string[];
    interval_sec: number;
    offset_sec: number;
    keep_last: number;
    verify: boolean;
  }

  interface ScheduleStatus extends Schedule {
    next_run_at: string;
    age_sec: number;
    overdue: boolean;
    last_success_at?: string;
    last_error?: string;
  }

  interface History {
    interval_sec: number;
    missing_peers: number[];
    samples: Sample[];
  }

  interface Sample {
    time: string;
    read: Traffic;
    write: Traffic;
    other: Traffic;
  }

  interface Traffic {
    per_sec: number;
    errors_per_sec: number;
    p50_ms?: number | null;
    p99_ms?: number | null;
  }

  interface Issue {
    cause?: string;
    severity?: "warning" | "error";
    peer_id?: number;
    links?: { from: number; to: number }[];
    description: string;
    solution: {
      refactor?: string;
      immediate?: { message: string; action: { method: string; uri: string; body?: unknown } };
    };
    related_collection?: string;
  }

  interface SlowRequest {
    collection_name: string;
    duration: number;
    datetime: string;
    request_name: string;
    approx_count: number;
    request_body: object;
    explain: Profile;
  }

  interface Profile {
    advice: { code: string; message: string }[];
    truncated: boolean;
    root: ProfileStep;
  }

  interface ProfileStep {
    name: string;
    peer: number;
    start_ms: number;
    duration_ms: number;
    details: Record<string, string | number | boolean>;
    steps: ProfileStep[];
  }

  interface OpenApi {
    paths: Record<string, Record<string, Operation>>;
    components: { schemas: Record<string, Schema> };
  }

  interface Operation {
    summary: string;
    requestBody?: { content: Record<string, { schema: Schema }> };
  }

  interface Schema {
    $ref?: string;
    type?: string | string[];
    enum?: unknown[];
    properties?: Record<string, Schema>;
    additionalProperties?: Schema | boolean;
    items?: Schema;
    oneOf?: Schema[];
    anyOf?: Schema[];
    allOf?: Schema[];
  }
}

# Three peers on one machine, reachable only from it. Build or load the image first:
#
#   docker build -t sampo .
#   docker compose up --wait
#
# SAMPO_IMAGE selects another image. Set QDRANT__SERVICE__API_KEY to require an API key.
name: sampo

x-peer: &peer
  image: ${SAMPO_IMAGE:-sampo}
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 1m
  user: "1000:1000"
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  mem_limit: 2g # each peer sizes its heap by this limit
  environment:
    - QDRANT__CLUSTER__ENABLED=true
    - QDRANT__SERVICE__API_KEY
    - QDRANT_INIT_FILE_PATH=/tmp/initialized
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/6333 &&
        printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
        grep -q '^HTTP/1.1 200' <&3
    interval: 5s
    start_period: 5m

# No peer waits for another to be healthy: after a restart, that takes a majority.
services:
  sampo-1:
    <<: *peer
    # It founds the cluster only if no other peer has been in one, whether or not they are up.
    command: >-
      bash -c 'if [ -e /peers/2/members ];
      then exec ./entrypoint.sh --uri http://sampo-1:6335 --bootstrap http://sampo-2:6335;
      elif [ -e /peers/3/members ];
      then exec ./entrypoint.sh --uri http://sampo-1:6335 --bootstrap http://sampo-3:6335;
      else exec ./entrypoint.sh --uri http://sampo-1:6335; fi'
    ports: ["127.0.0.1:6333:6333", "127.0.0.1:6334:6334"]
    volumes:
      - storage-1:/qdrant/storage
      - snapshots-1:/qdrant/snapshots
      - storage-2:/peers/2:ro
      - storage-3:/peers/3:ro
  sampo-2:
    <<: *peer
    command: ./entrypoint.sh --uri http://sampo-2:6335 --bootstrap http://sampo-1:6335
    depends_on: [sampo-1]
    ports: ["127.0.0.1:6343:6333", "127.0.0.1:6344:6334"]
    volumes: ["storage-2:/qdrant/storage", "snapshots-2:/qdrant/snapshots"]
  sampo-3:
    <<: *peer
    command: ./entrypoint.sh --uri http://sampo-3:6335 --bootstrap http://sampo-1:6335
    depends_on: [sampo-1]
    ports: ["127.0.0.1:6353:6333", "127.0.0.1:6354:6334"]
    volumes: ["storage-3:/qdrant/storage", "snapshots-3:/qdrant/snapshots"]

volumes:
  storage-1:
  storage-2:
  storage-3:
  snapshots-1:
  snapshots-2:
  snapshots-3:

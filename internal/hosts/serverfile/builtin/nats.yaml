# NATS JetStream, with all keys in one replicated stream. Debian package: nats-server.
name: nats
command:
  - nats-server
  - --name={name}
  - --addr={ip}
  - --jetstream
  - --store_dir={dir}
  - --cluster_name=raftsim
  - --cluster=nats://{ip}:6222
  - --routes={peers}
  - --http_port=8222        # for the digest
peer: nats://{ip}:6222
election_timeout: 4s..9s
voters: 5                   # the most replicas that a stream can have
skip_faults: [disk-error]   # JetStream turns itself off until an operator steps in

client:
  nats: "{ip}:4222"

log:
  leader: JetStream cluster new stream leader

# Only the leader answers queries for messages, so the IDs of a replica's messages come from its block files.
digest:
  - url: http://{ip}:8222/jsz?accounts=true&streams=true
    capture: '"state": \{\s*"messages": (?P<count>\d+),[^}]*"last_seq": (?P<index>\d+),'
  - command:
      - /bin/sh
      - -c
      - >-
        echo {count} messages,
        $(LC_ALL=C grep -aho 'Nats-Msg-Id: [!-~]*' {dir}/jetstream/*/streams/KV/msgs/*.blk | cksum)
    capture: '(?P<hash>\d+ messages, \d+) '

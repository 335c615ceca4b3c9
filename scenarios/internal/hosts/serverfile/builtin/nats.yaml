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
peer: nats://{ip}:6222
election_timeout: 4s..9s
skip_faults: [disk-error]   # JetStream turns itself off until an operator steps in

client:
  nats: "{ip}:4222"

log:
  leader: JetStream cluster new stream leader

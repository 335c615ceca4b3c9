# A five-node cluster, and an optional sixth node that joins it:
#
#   make image                                      build the binary and the image
#   docker-compose up -d                            start node1 to node5
#   docker-compose --profile join up -d node6       add the sixth node
#   docker-compose --profile join down              stop and remove the nodes; -v also deletes their data
#
# Nodes communicate over a private network, without TLS. Ports are published on loopback only: node1 is at
# 127.0.0.1:7101, and so on.

x-node: &node
  image: raftsim/raftd
  build: .
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 20s
  networks: [raft]

x-settings: &settings
  RAFTD_CLUSTER: compose
  RAFTD_PEERS: n1=node1:7100,n2=node2:7100,n3=node3:7100,n4=node4:7100,n5=node5:7100
  RAFTD_INSECURE: "true"
  # From your environment, if they are set there.
  RAFTD_ELECTION_TIMEOUT:
  RAFTD_HEARTBEAT:
  RAFTD_JOIN:

services:
  node1:
    <<: *node
    container_name: node1
    environment: {<<: *settings, RAFTD_ID: n1, RAFTD_ADVERTISE: "node1:7100"}
    volumes: ["node1:/data"]
    ports: ["127.0.0.1:7101:7100"]
  node2:
    <<: *node
    container_name: node2
    environment: {<<: *settings, RAFTD_ID: n2, RAFTD_ADVERTISE: "node2:7100"}
    volumes: ["node2:/data"]
    ports: ["127.0.0.1:7102:7100"]
  node3:
    <<: *node
    container_name: node3
    environment: {<<: *settings, RAFTD_ID: n3, RAFTD_ADVERTISE: "node3:7100"}
    volumes: ["node3:/data"]
    ports: ["127.0.0.1:7103:7100"]
  node4:
    <<: *node
    container_name: node4
    environment: {<<: *settings, RAFTD_ID: n4, RAFTD_ADVERTISE: "node4:7100"}
    volumes: ["node4:/data"]
    ports: ["127.0.0.1:7104:7100"]
  node5:
    <<: *node
    container_name: node5
    environment: {<<: *settings, RAFTD_ID: n5, RAFTD_ADVERTISE: "node5:7100"}
    volumes: ["node5:/data"]
    ports: ["127.0.0.1:7105:7100"]
  node6:
    <<: *node
    container_name: node6
    profiles: [join]
    environment: {<<: *settings, RAFTD_ID: n6, RAFTD_ADVERTISE: "node6:7100", RAFTD_JOIN: "true"}
    volumes: ["node6:/data"]
    ports: ["127.0.0.1:7106:7100"]

networks:
  raft: {}

volumes:
  node1: {}
  node2: {}
  node3: {}
  node4: {}
  node5: {}
  node6: {}

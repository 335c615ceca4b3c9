services:
  alpha:
    build: .
    image: kv-example
    environment: {NODE: alpha, PEERS: "beta:7000 gamma:7000"}
    volumes: [alpha:/data]
  beta:
    image: kv-example
    environment: {NODE: beta, PEERS: "alpha:7000 gamma:7000"}
    volumes: [beta:/data]
  gamma:
    image: kv-example
    environment: {NODE: gamma, PEERS: "alpha:7000 beta:7000"}
    volumes: [gamma:/data]

volumes:
  alpha:
  beta:
  gamma:

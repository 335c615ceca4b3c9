"name": 'quotes'
"about": "17"
"duration": "1h30m0.5s"
"seeds": "7"
"network": {"latency": "5µs", "loss": "0.0001%"}
"clients": {rate: 0.25/s}
"timeline":
- "at": '0s'
  "network": {"loss": "0%"}
  on: n3
expect:
- "commits": '>=1'
- by: "end"
  leader: "elected"
- violates: monotonic
- always: [log-matching]

name: five-lines
duration: 5s
cluster: {nodes: 3}
timeline: [{at: 2s, crash: leader}]
expect: [{leader: elected}]

name: two-lines
duration: 1m30s

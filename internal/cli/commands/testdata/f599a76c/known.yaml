- check: progress
  code: follower-behind
- check: durable-promises
  code: term-forgotten
- check: durable-promises
  code: entry-forgotten

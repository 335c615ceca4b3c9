;; The shared memory of a wasm32-wasip1-threads build.
(module (import "env" "memory" (memory 1 1 shared)) (func (export "_start")))

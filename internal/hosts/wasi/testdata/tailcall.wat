;; Tail calls, as emitted by clang -mtail-call.
(module (memory (export "memory") 1) (func $f) (func (export "_start") return_call $f))

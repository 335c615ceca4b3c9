;; Reads stdin before there is input. The exit code is the errno, which must be 0.
(module (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
 (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32))) (memory (export "memory") 1)
 (data (i32.const 0) "\10\00\00\00\01\00\00\00")
 (func (export "_start") (call $exit (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))))

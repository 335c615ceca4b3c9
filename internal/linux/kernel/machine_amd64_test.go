//go:build linux

package kernel_test

const virtualInstructions = "1000 ms, rdrand 0, a20f310f\n"

const accessCall = "work is stuck in a loop: it repeated access"

const glibcLoader, muslLoader = "/lib64/ld-linux-x86-64.so.2", "/lib/ld-musl-x86_64.so.1"

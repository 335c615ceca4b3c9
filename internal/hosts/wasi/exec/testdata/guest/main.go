// A program that does one thing, named by its first argument, and prints what it saw.
package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

func main() {
	switch os.Args[1] {
	case "world":
		begin := time.Now()
		time.Sleep(time.Hour)
		order := ""
		for k := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true} {
			order += fmt.Sprint(k)
		}
		ready := make(chan int, 1)
		ready <- 1
		other := make(chan int, 1)
		other <- 2
		select {
		case <-ready:
			order += " first"
		case <-other:
			order += " second"
		}
		slept := time.Since(begin)
		fmt.Println(slept.Round(time.Minute), slept, order, rand.Uint64(), os.Getenv("HELLO"), os.Args[2:])
	case "files":
		files()
	case "copy":
		n, err := io.Copy(os.Stdout, os.Stdin)
		fmt.Fprintln(os.Stderr, n, err)
	case "exit":
		os.Exit(7)
	case "panic":
		panic("as asked")
	case "prints":
		for line := strings.Repeat("on and on ", 1<<16); ; {
			fmt.Println(line)
		}
	case "spin":
		spin()
	case "stare":
		stare()
	case "memory":
		var all [][]byte
		for {
			all = append(all, make([]byte, 1<<20))
		}
	case "stuck":
		_, _ = io.Copy(io.Discard, os.Stdin)
		select {}
	case "keep":
		_ = os.WriteFile(os.Args[2], []byte("kept"), 0o666)
		_ = os.MkdirAll(os.Args[3]+"/deep", 0o777)
		_ = os.WriteFile(os.Args[3]+"/deep/x", []byte("kept"), 0o666)
		_ = os.WriteFile(os.Args[4], []byte("gone"), 0o666)
	case "beyond":
		fmt.Println(exec.Command("/bin/ls").Run())
		_, err := net.Dial("tcp", "127.0.0.1:9")
		fmt.Println(err)
	}
}

func spin() {
	for n := 0; ; n++ {
		if n < 0 {
			fmt.Println()
		}
	}
}

// stare waits for what never comes, without a pause.
//
//go:noinline
func stare() {
	for !time.Now().IsZero() {
	}
}

// files goes through what a program does with files, and ends with what is there.
func files() {
	ask := func(what string, err error) {
		var in *os.PathError
		if errors.As(err, &in) {
			err = in.Err
		}
		fmt.Println(what+":", err)
	}
	ask("make", os.MkdirAll("a/b/c", 0o777))
	ask("again", os.Mkdir("a/b", 0o777))
	ask("write", os.WriteFile("a/b/one", []byte("hello"), 0o666))
	f, err := os.OpenFile("a/b/one", os.O_APPEND|os.O_RDWR, 0)
	ask("open", err)
	_, err = f.WriteString(" world")
	ask("append", err)
	_, err = f.WriteAt([]byte("J"), 0)
	ask("write into what is appended to", err)
	ask("sync", f.Sync())
	ask("close", f.Close())
	f, _ = os.OpenFile("a/b/one", os.O_RDWR, 0)
	_, err = f.WriteAt([]byte("J"), 0)
	ask("overwrite", err)
	_, err = f.WriteAt([]byte("!"), 14)
	ask("leave a hole", err)
	_, err = f.Seek(-4, io.SeekEnd)
	ask("seek", err)
	rest, err := io.ReadAll(f)
	ask(fmt.Sprintf("read %q", rest), err)
	ask("cut", f.Truncate(12))
	_ = f.Close()
	ask("link", os.Symlink("b/one", "a/link"))
	data, err := os.ReadFile("a/link")
	ask(fmt.Sprintf("through a link %q", data), err)
	ask("move", os.Rename("a/b", "a/moved"))
	ask("remove what is not empty", os.Remove("a/moved"))
	_, err = os.Stat("a/b/one")
	ask("look where it was", err)
	_, err = os.OpenFile("a/moved/one", os.O_CREATE|os.O_EXCL, 0o666)
	ask("make what is there", err)
	ask("into itself", os.Rename("a", "a/moved/a"))
	ask("walk", filepath.WalkDir(".", func(name string, e os.DirEntry, err error) error {
		if strings.HasPrefix(name, "a") {
			info, _ := e.Info()
			fmt.Println(name, info.Size(), e.IsDir(), err)
		}
		return nil
	}))
	ask("remove all", os.RemoveAll("a"))
	_, err = os.ReadDir("a")
	ask("read what is gone", err)
	temporary, err := os.MkdirTemp("", "")
	ask("temporary", err)
	ask("in it", os.WriteFile(temporary+"/x", nil, 0o666))
}

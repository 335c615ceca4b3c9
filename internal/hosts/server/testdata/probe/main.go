// Probe prints on one line what a container sees, so that Docker and the simulation can be compared. An argument is a
// variable, or a directory that is listed and then written to. "fail" exits with code 1, and "wait" sleeps.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	var seen []string
	for _, arg := range os.Args[1:] {
		switch value, set := os.LookupEnv(arg); {
		case arg == "fail":
			os.Exit(1)
		case arg == "wait":
			time.Sleep(time.Hour)
		case strings.HasPrefix(arg, "/"):
			seen = append(seen, describe(arg))
		case set:
			seen = append(seen, arg+"="+value)
		default:
			seen = append(seen, arg+" unset")
		}
	}
	fmt.Println("observed:", strings.Join(seen, "; "), "end")
}

func describe(dir string) string {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err.Error()
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	access := "rw"
	if os.WriteFile(dir+"/written", nil, 0o644) != nil {
		access = "ro"
	}
	return fmt.Sprint(dir, " ", names, " ", access)
}

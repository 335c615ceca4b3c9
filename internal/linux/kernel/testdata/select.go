// Loops around a select with a default: one that polls, or with an argument two that do work.
package main

import (
	"fmt"
	"os"
	"time"
)

func main() {
	data, stop := make(chan int, 100_000), make(chan int)
	if len(os.Args) > 1 {
		for range cap(data) {
			select {
			case <-stop:
			case <-data:
			default:
			}
		}
		for len(data) < cap(data) {
			select {
			case <-stop:
			case data <- 1:
			default:
			}
		}
		return
	}
	time.AfterFunc(time.Second, func() { close(stop) })
	for {
		select {
		case <-data:
		case <-stop:
			fmt.Println("stopped")
			return
		default:
		}
	}
}

// Package nativetests has tests that need a kernel.
package nativetests

import (
	"errors"
	"net"
)

// Greet accepts one connection and writes to it.
func Greet(l net.Listener) error {
	c, err := l.Accept()
	if err != nil {
		return err
	}
	_, err = c.Write([]byte("hello"))
	return errors.Join(err, c.Close())
}

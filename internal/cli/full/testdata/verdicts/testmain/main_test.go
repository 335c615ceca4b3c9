package testmain

import (
	"log"
	"testing"
)

var open int

func TestMain(m *testing.M) {
	m.Run()
	if open != 0 {
		log.Fatal("still open: ", open)
	}
}

func TestOpens(*testing.T)  { open++ }
func TestCloses(*testing.T) { open-- }

package main

import "testing"

func TestCompactedEmptyLogStaysEmpty(t *testing.T) {
	dir := t.TempDir()
	j, err := openJournal(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := j.DeleteRange(0, 8); err != nil {
		t.Fatal(err)
	}
	reopened, err := openJournal(dir)
	if err != nil {
		t.Fatal(err)
	}
	if last, err := reopened.LastIndex(); last != 0 || err != nil {
		t.Fatalf("LastIndex() = %d, %v; want 0", last, err)
	}
}

// Package setup has a TestMain that misbehaves as the variable SETUP says.
package setup

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"syscall"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	if os.Getenv("SETUP") == "tolerant" {
		flag.NewFlagSet("app", flag.ContinueOnError).Parse(os.Args[1:])
	}
	flag.Parse()
	switch os.Getenv("SETUP") {
	case "silent":
		os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	case "redirected":
		f, _ := os.Open(os.DevNull)
		syscall.Dup3(int(f.Fd()), syscall.Stdout, 0)
	case "closed":
		os.Stdout.Close()
	case "terse":
		flag.Set("test.v", "false")
	case "absent":
		return
	case "flaky":
		if rand.N(4) > 0 {
			panic("no database")
		}
	case "watchdog":
		time.AfterFunc(time.Hour, func() { panic("too slow") })
	}
	m.Run()
	if os.Getenv("SETUP") == "watchdog" {
		go func() { select {} }()
		time.Sleep(time.Second)
	}
}

func TestPasses(t *testing.T) {}

func TestFails(t *testing.T) { t.Error("wrong") }

func Example() {
	fmt.Println("hello")
	// Output: hello
}

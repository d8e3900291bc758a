package main

import (
	"os"
	"time"
)

// The variable POLL starts a goroutine that wastes time in one of two ways.
func init() {
	switch os.Getenv("POLL") {
	case "clock":
		go pollClock()
	case "nap":
		go nap()
	}
}

func pollClock() {
	for end := time.Now().Add(time.Hour); time.Now().Before(end); {
	}
}

func nap() {
	for {
		time.Sleep(100 * time.Microsecond)
	}
}

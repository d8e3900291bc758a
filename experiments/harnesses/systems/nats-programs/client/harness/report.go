package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
)

// violation reports to the simulator that an invariant is violated, and exits.
func violation(invariant, format string, args ...any) {
	line := map[string]string{
		"lightcone": "violation",
		"invariant": invariant,
		"message":   fmt.Sprintf(format, args...),
	}
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		log.Print(err)
	}
	os.Exit(1)
}

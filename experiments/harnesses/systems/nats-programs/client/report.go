package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
)

// line holds the fields of a report to the simulator.
type line map[string]any

// report prints a line with one write, so that concurrent reports do not mix.
func report(kind string, fields line) {
	fields["lightcone"] = kind
	if err := json.NewEncoder(os.Stdout).Encode(fields); err != nil {
		log.Fatal(err)
	}
}

// violation reports that an invariant is violated, and exits.
func violation(invariant, format string, args ...any) {
	report("violation", line{"invariant": invariant, "message": fmt.Sprintf(format, args...)})
	os.Exit(1)
}

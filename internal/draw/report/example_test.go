package report_test

import (
	"fmt"

	"lightcone/internal/draw/report"
)

// This example writes a document as Markdown. The method HTML writes the same content as a web page.
func Example() {
	d := report.Document{Title: "Failover", Lead: "What do clients see?", Sections: []report.Section{
		{Heading: "Answer", Text: []string{"A pause, and no lost write."}},
	}}
	fmt.Printf("%s", d.Markdown())
	// Output:
	// # Failover
	//
	// What do clients see?
	//
	// ## Answer
	//
	// A pause, and no lost write.
}

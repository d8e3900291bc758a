package main

import (
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"

	"lightcone/internal/testkit/long"
)

func TestAnalyzerFindsEachPlantedBug(t *testing.T) {
	long.Only(t, "checks the types of the standard library from its source")
	analysistest.Run(t, analysistest.TestData(), Analyzer, "a")
}

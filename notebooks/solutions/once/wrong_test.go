package once

import (
	"testing"

	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/solutions/internal/labtest"
)

// notebooks/test_once.py checks the points, through the grader.
var lab = judge.Lab{Name: "once", File: "once.go", Stages: []judge.Stage{
	{Test: "TestReliable"}, {Test: "TestLoss"}, {Test: "TestDuplicates"}, {Test: "TestRestarts"},
}}

func TestOtherDesigns(t *testing.T) {
	labtest.Copy(t, lab).AcceptsDesigns(t, func(text string) string { return text })
}

func TestPlausibleMistakes(t *testing.T) { labtest.Copy(t, lab).RejectsMistakes(t) }

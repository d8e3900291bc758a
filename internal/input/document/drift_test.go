package document

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func parsedDrift(t *testing.T, text string) (DriftLaw, *Complaint) {
	t.Helper()
	v, problems := Parse("", []byte(text))
	require.Empty(t, problems, text)
	var distribution DriftLaw
	complaint := distribution.Set(v)
	return distribution, complaint
}

func TestDriftInOtherUnits(t *testing.T) {
	for text, inPPM := range map[string]string{
		"1%":                              "10000ppm",
		"0.07 %":                          "700ppm",
		"2ms/s":                           "2000ppm",
		"36ms/h":                          "10ppm",
		"-30µs/s":                         "-30ppm",
		"-1%..1%":                         "-10000ppm..10000ppm",
		"-50ppm...5ms/s":                  "-50ppm..500ppm",
		"uniform(-1ms/s,1ms/s)":           "uniform(-1000ppm,1000ppm)",
		"normal(mean=0%, sd=0.1%)":        "normal(mean=0ppm, sd=1000ppm)",
		"[0%, 1%, -1%]":                   "[0ppm, 10000ppm, -10000ppm]",
		"'mixture(90%: 1ppm, 10%: 5ppm)'": "'mixture(0.9: 1ppm, 0.1: 5ppm)'",
	} {
		got, complaint := parsedDrift(t, text)
		require.Nil(t, complaint, text)
		want, complaint := parsedDrift(t, inPPM)
		require.Nil(t, complaint, inPPM)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"1e0%", "1,5%", "1..2%", "2ms", "2ms/ss", "1%%", "1 000%"} {
		_, complaint := parsedDrift(t, text)
		require.NotNil(t, complaint, text)
	}
}

func TestLargestDriftInOtherUnits(t *testing.T) {
	var largest Drift
	require.Nil(t, largest.Set(&Value{Shape: Text, Raw: "1%"}))
	require.Equal(t, Drift(10_000), largest)
	require.NotNil(t, largest.Set(&Value{Shape: Text, Raw: "1%..2%"}))
}

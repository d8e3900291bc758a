package prose

import "testing"

func TestNodesKeepTheirSmallLetter(t *testing.T) {
	for text, want := range map[string]string{"n0 leads": "n0 leads", "n12's disk": "n12's disk", "no node but n0": "No node but n0", "": ""} {
		if got := Capitalized(text); got != want {
			t.Errorf("Capitalized(%q) = %q, want %q", text, got, want)
		}
	}
}

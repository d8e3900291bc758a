package long

import "testing"

func TestTiers(t *testing.T) {
	for value, want := range map[string]bool{"": false, "0": false, "1": true} {
		t.Setenv("LIGHTCONE_LONG", value)
		ran := false
		t.Run(value, func(t *testing.T) {
			Only(t, "an example")
			ran = true
		})
		if ran != want || Size(false, true) != want || Brief() != (testing.Short() || !want) {
			t.Errorf("with %q: ran %v, full size %v, brief %v; want the long tier: %v", value, ran, Size(false, true), Brief(), want)
		}
	}
}

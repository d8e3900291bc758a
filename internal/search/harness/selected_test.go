package harness

import "testing"

func TestSelectsFollowsRunAndSkip(t *testing.T) {
	const test = "TestStore/three_nodes"
	for _, c := range []struct {
		run, skip string
		want      bool
	}{
		{"", "", true},
		{"Store", "", true},
		{"Queue", "", false},
		{"Store/five", "", false},
		{"/three nodes", "", true},
		{"Store/three/deeper", "", true},
		{"Queue/five|Store", "", true},
		{"(Queue|Store)/five", "", false},
		{"Stor[e/]/three", "", true},
		{`Queue\|Store`, "", false},
		{"", "Store", false},
		{"", "Queue|Store/three", false},
		{"", "Store/five", true},
		{"", "Store/three/deeper", true},
	} {
		if got := selects(c.run, c.skip, test); got != c.want {
			t.Errorf("-run %q -skip %q selects %s: got %t, want %t", c.run, c.skip, test, got, c.want)
		}
	}
}

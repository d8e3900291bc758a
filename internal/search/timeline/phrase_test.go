package timeline

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAbridgedLeavesOutWholeParts(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		room int
		want string
	}{
		"short":         {`Put{Key:"k" Term:0}`, 19, `Put{Key:"k" Term:0}`},
		"zero fields":   {`Put{Key:"k" Term:0 Deps:[] Next:nil}`, 30, `Put{Key:"k"}`},
		"list of zeros": {`Put{Slots:[0] Term:0 Next:nil}`, 20, `Put{Slots:[0]}`},
		"payload":       {`Put{Op:{Key:"k" Value:"a long value"} Term:3}`, 35, `Put{Op:{Key:"k" ...} Term:3}`},
		"vector":        {`Put{Deps:[10 20 30 40] Term:3}`, 28, `Put{Deps:[...] Term:3}`},
		"quotes":        {`Put{Value:"a } b { c d e" Term:3}`, 20, `Put{Term:3 ...}`},
		"entries":       {`Append{term 2: [@1 a] [@1 b] [@1 c] [@1 d] [@2 e], commit 1}`, 55, `Append{term 2: [@1 a] (3 more) [@2 e], commit 1}`},
		"cut":           {`Append{[@1 a] [@1 b] [@1 c] [@1 d] [@1…`, 35, `Append{[@1 a] ...`},
		"words":         {`one two three four five`, 17, `one two three ...`},
		"no space":      {`votes[1]={n0} and some more words`, 22, `votes[1]={n0} and ...`},
		"one word":      {strings.Repeat("x", 50), 10, "xxxxxxx..."},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, abridged(c.text, c.room)) })
	}
}

func TestAbridgedFitsAnyText(t *testing.T) {
	for _, piece := range []string{"{", "}", "[", "a:{b ", `"`, "] [", "é→ ", "{}", "a:[1 2] ", "{[}] "} {
		text := abridged("M{"+strings.Repeat(piece, 100), 40)
		require.LessOrEqual(t, len([]rune(text)), 40, text)
	}
}

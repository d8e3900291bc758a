package command

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// pumps is a fault tree whose top event occurs if both pumps fail or their shared dependency does. Its probability is
// .01 + .99 * .1^2.
const pumps = `<?xml version="1.0" encoding="UTF-8"?>
<opsa-mef>
  <define-fault-tree name="cooling">
    <define-gate name="no water">
      <label>Réfrigération perdue</label>
      <or><basic-event name="power"/><gate name="pumps"/></or>
    </define-gate>
    <define-gate name="pumps"><and><basic-event name="pump 1"/><basic-event name="pump 2"/></and></define-gate>
  </define-fault-tree>
  <model-data>
    <define-basic-event name="power"><float value="0.01"/></define-basic-event>
    <define-basic-event name="pump 1"><float value="0.1"/></define-basic-event>
    <define-basic-event name="pump 2"><float value="0.1"/></define-basic-event>
  </model-data>
</opsa-mef>
`

func latin1(text string) string {
	var b []byte
	for _, r := range text {
		b = append(b, byte(r))
	}
	return string(b)
}

func wide(text string) string {
	b := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(text)) {
		b = binary.LittleEndian.AppendUint16(b, u)
	}
	return string(b)
}

// A fault tree is recognized by its content, in any encoding that editors use.
func TestAvailabilityOfAFaultTree(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"plain.xml": pumps, "mark.txt": "\xef\xbb\xbf" + pumps, "wide": wide(strings.Replace(pumps, "UTF-8", "UTF-16", 1)), "latin.xml": latin1(strings.Replace(pumps, "UTF-8", "ISO-8859-1", 1)),
	} {
		if !long.On() && name != "wide" { // each encoding writes a report
			continue
		}
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		code, out, errs := lightcone(t, "availability", "--verbose", name, "--simulate", "--out", "res-"+name)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, ": 3 basic events and 2 gates below no water\n\n  no water      0.0199   probability that it occurs\n")
		require.Contains(t, out, "\n2 minimal cut sets (1 of size 1, 1 of size 2)\n")
		require.Regexp(t, `\n  unavailability, of the time .* agrees\n`, out)
		code, again, errs := lightcone(t, "availability", "--verbose", "res-"+name+"/diagram.rbd") // the same system as a block diagram
		require.Equal(t, exitPass, code, errs)
		require.Regexp(t, `\n  unavailability +0\.0199 `, again)
	}
}

func TestAvailabilityOfFaultTreesInParts(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(name, []byte("<opsa-mef>\n"+text+"\n</opsa-mef>\n"), 0o644))
	}
	write("gates.xml", `<define-gate name="one"><xor><event name="x"/><event name="y"/></xor></define-gate><define-gate name="both"><and><event name="x"/><event name="y"/></and></define-gate>`)
	write("events.xml", `<define-basic-event name="x"><exponential><float value="1e-4"/><system-mission-time/></exponential></define-basic-event>
<define-basic-event name="y"><float value="0.5"/></define-basic-event>`)
	x := 1 - math.Exp(-.876)
	code, out, errs := lightcone(t, "availability", "--verbose", "gates.xml", "events.xml", "--top", "both", "--mission", "1y")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, fmt.Sprintf("\n  both      %.6f ", x/2))
	code, out, errs = lightcone(t, "availability", "--verbose", "gates.xml", "events.xml", "--top", "one", "--mission", "8760h")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "\n  one      0.5 ")
	require.Contains(t, out, "\nno minimal cut sets: with not and xor, a failure can bring the system back up")

	for _, tt := range []struct {
		name, want string
		args       []string
	}{
		{"several tops", "got 2 gates that no other gate uses (one, both), want one, or the name of the top event: --top", []string{"gates.xml", "events.xml", "--mission", "1y"}},
		{"no such top", `top event is "x", want the name of a gate`, []string{"gates.xml", "events.xml", "--mission", "1y", "--top", "x"}},
		{"no mission", "events.xml:2:64: got system-mission-time, want --mission, such as --mission 1y: this tree depends on it\n", []string{"gates.xml", "events.xml", "--top", "both"}},
		{"a part of the files", "gates.xml:2:47: got event \"y\", want the name of an event that is defined\n", []string{"gates.xml", "--top", "one"}},
		{"a tree and a diagram", "0.9 is not an XML file; give either one diagram, or the files of one fault tree", []string{"gates.xml", "0.9"}},
		{"top of a diagram", "--top applies only to a fault tree in XML", []string{"0.9", "--top", "x"}},
		{"target", "--target needs the system's mean up time and mean down time", []string{"gates.xml", "events.xml", "--top", "both", "--mission", "1y", "--target", "99%"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			code, out, errs := lightcone(t, append([]string{"availability"}, tt.args...)...)
			require.Equal(t, exitUsage, code)
			require.Empty(t, out)
			require.Contains(t, errs, tt.want)
		})
	}
	write("timeless.xml", `<define-gate name="g"><event name="x"/></define-gate><define-basic-event name="x"><float value="0.5"/></define-basic-event>`)
	_, _, errs = lightcone(t, "availability", "--verbose", "timeless.xml", "--mission", "1y")
	require.Contains(t, errs, "--mission: no probability of g depends on system-mission-time; leave out --mission")
}

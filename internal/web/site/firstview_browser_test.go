//go:build browser

package site_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// firstView checks that the first screen has room for the lesson.
func (s served) firstView(t *testing.T) {
	t.Run("no card is cut off", s.wholeCards)
	t.Run("only usable controls are shown", s.usableControls)
	t.Run("a phone shows the logs and Heal", s.logsOnAPhone)
	t.Run("a card shows the time at the cursor", s.clockCards)
	t.Run("a comparison leads with the outages", s.leadingMetrics)
}

func (r reader) shows(id string) bool { return ask[bool](r.tab, `$(%q).checkVisibility()`, id) }

func (r reader) cutOffCards() (ids []string) {
	for _, id := range ask[[]string](r.tab, `[...$('nodes').children].filter((card) => card.checkVisibility()).map((card) => card.id)`) {
		if !r.onScreen("#" + id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s served) wholeCards(t *testing.T) {
	longHeadline := strings.Repeat("A headline takes two lines at most. ", 6)
	r := s.openStill(t, "#start")
	for _, name := range ask[[]string](r.tab, `[...$('starters').querySelectorAll('a')].map((a) => a.textContent)`) {
		r.visit("#watch=" + name)
		ask[string](r.tab, `$('headline').textContent = %q`, longHeadline)
		assert.Empty(t, r.cutOffCards(), name)
	}
	r.visit("#watch=raft")
	r.act("cut", 2).act("write")
	assert.Empty(t, r.cutOffCards(), "after actions")
	r.screenshot("cards-1366")

	r.resize(1366, 450)
	assert.NotEmpty(t, r.cutOffCards(), "the check notices a window that is too low")
}

func (s served) usableControls(t *testing.T) {
	r := s.openStill(t, "#start")
	for _, c := range []struct{ link, shown, hidden string }{
		{"#watch=raft", "write cut heal link lose move drift loss models lie", ""},
		{"#watch=quorum", "write move drift", ""}, // its replicas read their clocks only once a request comes
		{"#watch=generals", "lie cut move", "write read"},
		{"#watch=two-phase-commit", "crash cut move", "write lie"},
		{"#watch=checkpoint", "crash pause", "cut heal link lose delay loss models"},
		{"#watch=checkpoint&set=network.loss=0.1", "loss", ""},
		{"#watch=ring-election", "crash cut", "move drift"},
		{"#watch=ring-election&set=clocks.drift=1%25", "move drift", ""},
	} {
		r.visit(c.link)
		for id := range strings.FieldsSeq(c.shown) {
			assert.True(t, r.shows(id), "%s hides %s", c.link, id)
		}
		for id := range strings.FieldsSeq(c.hidden) {
			assert.False(t, r.shows(id), "%s shows %s", c.link, id)
		}
	}
}

// The helpers act and press fail if a button is off the screen.
func (s served) logsOnAPhone(t *testing.T) {
	r := s.openStill(t, "#watch=raft")
	r.resize(390, 750)
	r.drawn()
	r.act("cut", 2).act("write")
	r.screenshot("logs-390")
	assert.True(t, r.onScreen("#log"))
	assert.Contains(t, r.logOf("#node-2"), "uncommitted x=A")
	r.act("heal").sees("log", "x=A")
	assert.True(t, r.onScreen("#log"))
	assert.Equal(t, 390, ask[int](r.tab, `document.documentElement.scrollWidth`))
}

func (s served) clockCards(t *testing.T) {
	r := s.openStill(t, "#watch=clocks")
	wallOf := func(node int) time.Duration {
		wall, err := time.ParseDuration(ask[string](r.tab, `$('node-%d').textContent.match(/wall time: (\S+)/)[1]`, node))
		require.NoError(t, err)
		return wall
	}
	for node := range 3 {
		r.sees(fmt.Sprint("node-", node), "wall time: "+r.text("clock"))
	}

	const drift = "&set=faults[]={kind: drift, node: 1, ppm: 250000, at: 0s}"
	const step = "&set=faults[]={kind: wall-step, node: 2, by: -30ms, at: 100ms}"
	r.visit("#watch=clocks" + drift + step)
	for _, c := range []struct{ cursor, drifting, stepped time.Duration }{
		{80 * time.Millisecond, 100 * time.Millisecond, 80 * time.Millisecond},
		{120 * time.Millisecond, 150 * time.Millisecond, 90 * time.Millisecond},
	} {
		ask[bool](r.tab, `(await import('./player.js')).goTo(%d), true`, c.cursor)
		assert.Equal(t, []time.Duration{c.cursor, c.drifting, c.stepped}, []time.Duration{wallOf(0), wallOf(1), wallOf(2)})
	}
}

func (s served) leadingMetrics(t *testing.T) {
	compare := func(r reader) (leading []string) {
		ask[bool](r.tab, `$('compare-box').open = true, $('compare-protocol').value = 'primary-backup', $('compare-protocol-go').click(), true`)
		r.idle()
		return ask[[]string](r.tab, `[...$('differences').querySelectorAll('tbody tr')].filter((row) => row.checkVisibility()).map((row) => row.cells[0].textContent)`)
	}
	r := s.openStill(t, "#watch=raft")
	leading := compare(r.act("write", 2).act("crash"))
	require.NotEmpty(t, leading)
	ask[bool](r.tab, `$('differences').scrollIntoView({ block: 'center' }), true`)
	r.screenshot("compared-outages")
	assert.Equal(t, "longest outage", leading[0])
	assert.LessOrEqual(t, len(leading), 9)
	assert.NotRegexp(t, "messages[a-z ]* per operation", r.text("differences"), "nearly all messages are heartbeats")
	assert.Positive(t, ask[int](r.tab, `$('differences').querySelectorAll('details tbody tr').length`))
	r.noBarriers()

	r.visit("#protocol=raft&set=duration=6s&set=faults[]={crash: leader, at: 3s}")
	leading = compare(r)
	assert.Contains(t, leading, "messages per operation", "the clients cause most of these messages")
	printed := lightcone(t, "compare", "raft", "primary-backup", "--duration", "6s", "--crash", "leader@3s", "--seeds", "1", "--out", t.TempDir())
	for _, name := range leading {
		assert.Contains(t, printed, name)
	}
}

package timeline

import (
	"testing"

	"github.com/stretchr/testify/require"
)

type extra struct{ bonus int }

// extended has embedded fields that may be nil before the one that has its limit.
type extended struct {
	*extra
	anyRole
	clerk
}

type anyRole any

func TestGraftSkipsEmbeddedFieldsWithoutTheVariable(t *testing.T) {
	to := &extended{}
	grafted(to, &extended{extra: &extra{1}, clerk: clerk{limit: 9}}, ".limit")
	require.Equal(t, &extended{clerk: clerk{limit: 9}}, to)
}

func TestGraftTakesAnEmbeddedFieldThatOnlyOneSideHas(t *testing.T) {
	for _, full := range []extended{{extra: &extra{1}}, {anyRole: &extra{1}}} {
		require.Equal(t, &full, grafted(&extended{}, &full, ".bonus"))
		require.Equal(t, &extended{}, grafted(&full, &extended{}, ".bonus"))
	}
}

type (
	ring struct {
		*link
		clerk
	}
	link struct{ *ring }
)

func newRing(limit int) *ring {
	r := &ring{clerk: clerk{limit: limit}}
	r.link = &link{r}
	return r
}

func TestGraftEndsInStructsThatEmbedEachOther(t *testing.T) {
	to := newRing(0)
	grafted(to, newRing(9), ".absent")
	require.Zero(t, to.limit)
	grafted(to, newRing(9), ".limit")
	require.Equal(t, 9, to.limit)
}

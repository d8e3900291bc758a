package svg

import (
	"encoding/xml"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestArgumentsReadBackAsText(t *testing.T) {
	type name string
	const hostile = "</text><script>&\"%v\x00\n\u202e\uffff\xff"
	for _, arg := range []any{hostile, name(hostile), errors.New(hostile)} {
		var w Writer
		w.Put(`<text a="%v">%[1]v</text>`, arg)
		var element struct {
			Attribute string `xml:"a,attr"`
			Text      string `xml:",chardata"`
		}
		require.NoError(t, xml.Unmarshal(w.Bytes(), &element))
		require.Equal(t, "</text><script>&\"%v    \uFFFD", element.Text)
		require.Equal(t, element.Text, element.Attribute)
	}
}

func TestPutRoundsLengthsAndKeepsMarkup(t *testing.T) {
	var w Writer
	w.Put(`<path d="M%v %vH%vV%v"%v/>`, 1.26, -0.04, 3e6, 7, Markup(` fill="none"`))
	require.Equal(t, `<path d="M1.3 0H3000000V7" fill="none"/>`+"\n", string(w.Bytes()))
}

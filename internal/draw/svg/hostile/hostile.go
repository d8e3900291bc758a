// Package hostile lets tests check that a drawing keeps users' text as text.
package hostile

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

const markup = "</text><script>&"

// Name tries to end its element, to start a script, and to make the document invalid.
const Name = markup + "\"\x00\x1b\uffff\xff"

// Check returns an error unless an SVG document is well formed, has no script, and shows the markup in [Name] as text.
func Check(document []byte) error {
	var text strings.Builder
	decoder := xml.NewDecoder(bytes.NewReader(document))
	for {
		token, err := decoder.Token()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == "script" {
			return errors.New("the name became a script")
		}
		if data, ok := token.(xml.CharData); ok {
			text.Write(data)
		}
	}
	if !strings.Contains(text.String(), markup) {
		return errors.New("the name is not shown")
	}
	return nil
}

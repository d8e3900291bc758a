package program

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
)

// looseReport matches the start of a report that is not JSON, as when a map is printed with package fmt.
var looseReport = regexp.MustCompile(`(?i)(^|[{\[, ])'?lightcone'?\s*[:=]\s*['"]?(invoke|violation)\b`)

// quotedKinds has the end of each kind of report as a JSON string, since its first letter may be a capital.
var quotedKinds = func() (all [][]byte) {
	for kind := range keys {
		all = append(all, []byte(kind[1:]+`"`))
	}
	return all
}()

// maxTypos is the number of edits within which a key is taken for kindKey.
const maxTypos = 2

// misspelled returns an error if a line without the key of a report is plainly meant as one. Ignoring it would let a run
// pass with part of its history missing.
func misspelled(line []byte) error {
	if bytes.Contains(line, []byte(kindKey[1:])) && looseReport.Match(line) {
		return errors.New("it is not JSON; write each report with package encoding/json")
	}
	start := bytes.IndexByte(line, '{')
	if start < 0 || !slices.ContainsFunc(quotedKinds, func(kind []byte) bool { return bytes.Contains(line, kind) }) {
		return nil // as for nearly every line, so the log is not parsed
	}
	var object map[string]any
	if json.Unmarshal(line[start:], &object) != nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		kind, _ := object[key].(string)
		kind = strings.ToLower(kind)
		if _, known := keys[Kind(kind)]; !known {
			continue
		}
		if spell.Distance(strings.ToLower(key), kindKey) <= maxTypos || hasOnlyKeysOf(Kind(kind), object) {
			return fmt.Errorf("the key of a report is %q, not %q", kindKey, key)
		}
	}
	return nil
}

// hasOnlyKeysOf reports whether an object would be an invocation or a violation, but for one key. Other reports have too
// few keys to tell them from a log.
func hasOnlyKeysOf(kind Kind, object map[string]any) bool {
	own := 0
	for _, key := range keys[kind] {
		if _, ok := object[key]; ok {
			own++
		}
	}
	isInvocation := kind == Invoke && object["id"] != nil && object["op"] != nil && object["key"] != nil
	isViolation := kind == Violation && object["invariant"] != nil
	return (isInvocation || isViolation) && own == len(object)-1
}

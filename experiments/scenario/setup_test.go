package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// keysOf returns the dotted paths of a type's keys, including those of its sections. isLeaf is false for a section.
func keysOf(t reflect.Type, prefix string, isLeaf map[string]bool) (hasKeys bool) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return false
	}
	for i := range t.NumField() {
		field := t.Field(i)
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if key != "" && key != "-" {
			isLeaf[prefix+key] = !keysOf(field.Type, prefix+key+".", isLeaf)
			hasKeys = true
		}
	}
	return hasKeys
}

func TestEveryKeyHasASetupRow(t *testing.T) {
	isLeaf := map[string]bool{}
	keysOf(reflect.TypeFor[Scenario](), "", isLeaf)
	require.True(t, isLeaf["clients.workload.mix.get"], "nested keys are found")

	var listed []string
	for _, topic := range setupTopics {
		for _, row := range topic.rows {
			assert.NotEqual(t, row.words == nil, row.why == "", "the row of %s needs either words or a reason", row.keys)
			for key := range strings.FieldsSeq(row.keys) {
				assert.Contains(t, isLeaf, strings.TrimSuffix(key, ".*"), "a row names a key that does not exist")
				assert.NotContains(t, listed, key, "a key has two rows")
				listed = append(listed, key)
			}
		}
	}
	for key, leaf := range isLeaf {
		covers := func(path string) bool {
			section, isSection := strings.CutSuffix(path, "*")
			return path == key || isSection && strings.HasPrefix(key, section)
		}
		if leaf && !slices.ContainsFunc(listed, covers) {
			t.Errorf("the key %s has no row in setupTopics; give it words, or a reason why it needs none", key)
		}
	}
}

package course

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/release"
)

func writeCourse(t *testing.T, text string) (name string) {
	name = filepath.Join(t.TempDir(), "course.json")
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	return name
}

func TestNewCourseRecordsItsDefaults(t *testing.T) {
	files, err := New("secret").Pack(nil, nil)
	require.NoError(t, err)
	require.Equal(t, release.Version+"\n", files["student/notebooks/"+defaultsFile])
	for _, name := range []string{"teacher/course.json", "student/notebooks/course.json"} {
		require.Contains(t, files[name], `"defaults": "`+release.Version+`"`)
	}
}

func TestReleasedCourseKeepsItsDefaultsWhenPackedAgain(t *testing.T) {
	released, err := Read("../../../notebooks/testdata/0.9.0/course.json")
	require.NoError(t, err)
	files, err := released.Pack(nil, nil)
	require.NoError(t, err)
	for _, folder := range []string{"student/notebooks/", "teacher/notebooks/"} {
		require.Equal(t, "0.9.0\n", files[folder+defaultsFile])
		own, err := ReadOwn(writeCourse(t, files[folder+"course.json"]))
		require.NoError(t, err)
		require.Equal(t, "0.9.0\n", own[defaultsFile])
	}
}

func TestCourseOfALaterVersionIsRefused(t *testing.T) {
	_, err := Read(writeCourse(t, `{"format": 1, "key": "k", "students": {}, "defaults": "99.0.0"}`))
	require.ErrorContains(t, err, `has the defaults of version "99.0.0"`)
}

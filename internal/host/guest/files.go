package guest

import (
	"path"
	"strings"
	"syscall"
	"time"
	"unicode"
	"unicode/utf8"

	"lightcone/internal/host/simfs"
)

// This file hands over the files that a run has written and mentioned, which exist only in its memory.

// The limits on the files of one result.
const (
	maxFiles    = 20
	largestFile = 16 << 20
)

// collectFiles notes the current contents of the written files that Job.FilesIn names. The run may go on afterward,
// since the node has no child process for TakeFiles to end.
func (d *driver) collectFiles() {
	if d.job.FilesIn == "" {
		return
	}
	// Real files are dated long before any run. The margin allows for a coarse clock.
	earliest := d.job.Calendar.Start - int64(time.Hour)
	d.machine.TakeFiles(theNode).Walk(func(file string, n *simfs.SavedInode) {
		isWritten := n.Mode&syscall.S_IFMT == syscall.S_IFREG && n.ModTime >= earliest && !isSystemFile(file)
		_, isNoted := d.files[file]
		if isWritten && (isNoted || len(d.files) < maxFiles) && d.job.names(file) {
			d.files[file] = File{Size: n.Size, Data: n.Bytes(largestFile)}
		}
	})
}

// isSystemFile reports whether the kernel provides a file. Such a file is as recent as those of the test.
func isSystemFile(file string) bool {
	folder, _, _ := strings.Cut(file[1:], "/")
	return folder == "dev" || folder == "etc" || folder == "proc" || folder == "sys"
}

// names reports whether FilesIn has a file's absolute path, its path from the package's folder, or its last element.
func (j *Job) names(file string) bool {
	for _, name := range []string{file, strings.TrimPrefix(file, j.Dir+"/"), path.Base(file)} {
		isPlainWord := !strings.ContainsAny(name, "./") // such as "data", which any message may have
		if !isPlainWord && hasWord(j.FilesIn, name) {
			return true
		}
	}
	return false
}

// hasWord reports whether a text has a name that is not part of a longer one.
func hasWord(text, name string) bool {
	inName := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' || r == '-' }
	for {
		before, after, found := strings.Cut(text, name)
		if !found {
			return false
		}
		previous, _ := utf8.DecodeLastRuneInString(before)
		next, _ := utf8.DecodeRuneInString(strings.TrimPrefix(after, ".")) // a period may also end the sentence
		if !inName(previous) && !inName(next) {
			return true
		}
		text = after
	}
}

// Package files groups the packages that name, read and write files, whatever those contain. A file format belongs with the code
// that owns its contents.
package files

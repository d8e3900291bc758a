// Package parquet writes the runs of a sweep as a Parquet file. It is apart from package runs, which must stay small
// enough for a browser.
package parquet

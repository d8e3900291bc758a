// Package parquet adds Parquet output to package runs. Call [WriteParquet]. Importing the package also enables
// (*Table).WriteParquet.
//
// Most programs need not import this package.
package parquet

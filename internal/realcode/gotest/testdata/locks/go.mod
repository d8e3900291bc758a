module example.org/locks

go 1.26.0

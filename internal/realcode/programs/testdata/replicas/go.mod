module example.org/replicas

go 1.26

programs:
  db: {package: ./db}
  load: {package: ./load, client: true}
duration: 1m

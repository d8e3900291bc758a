protocol: clocks
regions: [us-east-1, eu-west-4, us-eats-2, mars]
network: {matrix: aws}
duration: 1s

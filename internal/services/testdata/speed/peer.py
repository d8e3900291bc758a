"""The systems of mm1.yaml and tree.yaml in SimPy, as its manual writes such models: peer.py mm1|tree REQUESTS.

Prints the mean latency in ms, and the CPU seconds of the simulation alone.
"""
import random
import sys
import time

import simpy


def mm1(env, took):
    server = simpy.Resource(env, 1)

    def request():
        began = env.now
        with server.request() as turn:
            yield turn
            yield env.timeout(random.expovariate(1 / 10))
        took(env.now - began)

    return 12.5, request


def tree(env, took):
    services = [simpy.Resource(env, 8) for _ in range(20)]

    def call(i):
        yield env.timeout(1)
        with services[i].request() as turn:
            yield turn
            yield env.timeout(random.expovariate(1 / 2))
            below = range(3 * i + 1, min(3 * i + 4, 20))
            if below:
                yield env.all_of([env.process(call(j)) for j in below])
        yield env.timeout(1)

    def request():
        began = env.now
        yield from call(0)
        took(env.now - began)

    return 5, request


def main(system, requests):
    random.seed(1)
    env, latencies = simpy.Environment(), []
    gap, request = {"mm1": mm1, "tree": tree}[system](env, latencies.append)

    def user():
        for _ in range(requests):
            yield env.timeout(random.expovariate(1 / gap))
            env.process(request())

    env.process(user())
    began = time.process_time()
    env.run()
    print(sum(latencies) / requests, time.process_time() - began)


main(sys.argv[1], int(sys.argv[2]))

"""Prints what it can see of its host, including the addresses of its objects."""
import os
import sys
import time

print(os.getcwd(), __file__, sys.executable, sys.path, os.environ, os.getuid(), os.cpu_count())
print(os.stat(__file__), os.stat(".."), os.stat("/etc/hosts"), os.stat("/machine"), time.ctime())
os.system("pwd; id; cat ../shared.txt")
while True:
    print(object(), time.monotonic_ns())
    time.sleep(0.5)

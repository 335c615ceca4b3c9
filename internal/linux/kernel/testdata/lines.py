# Takes a known path through its source. A comment that starts with "step" names a line for the test.
import threading
import time


def other():
    time.sleep(1)
    print("other")  # step other


thread = threading.Thread(target=other)
thread.start()
for n in range(3):
    if n % 2 == 0:
        print("even", n)  # step even
    else:
        print("odd", n)  # step odd
thread.join()
if thread.is_alive():
    print("never")  # step never
print(sorted(name for name in globals() if not name.startswith("__")))  # step end

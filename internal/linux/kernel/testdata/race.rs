// The same race as in race.c.
use std::{sync::Mutex, thread, time::Duration};

static TERM: Mutex<u32> = Mutex::new(1);

#[inline(never)]
fn propose() {
    let checked = *TERM.lock().unwrap();
    let used = *TERM.lock().unwrap();
    println!("checked {checked}, used {used}");
}

fn main() {
    let other = thread::spawn(|| {
        thread::sleep(Duration::from_secs(1));
        *TERM.lock().unwrap() += 1;
    });
    propose();
    other.join().unwrap();
}

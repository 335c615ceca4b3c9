// Two threads wait for each other without a system call.
public class Spin {
    static volatile int turn;

    static void play(int player) {
        for (int round = 0; round < 2; round++) {
            while (turn != 2 * round + player) Thread.onSpinWait();
            turn++;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        Thread other = new Thread(() -> play(1));
        other.start();
        play(0);
        other.join();
        System.out.println("turns: " + turn);
    }
}

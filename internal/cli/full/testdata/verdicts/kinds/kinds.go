package kinds

func double(n int) int { return 2 * n }

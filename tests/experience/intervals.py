"""The 95 % confidence intervals of the manual, from a count, a sum and a sum of squares."""

from functools import cache
from math import cos, exp, lgamma, pi, sqrt, tan
from statistics import NormalDist

Z = NormalDist().inv_cdf(0.975)

Interval = tuple[float, float] | None


def wilson(n: int, total: float, _squares: float) -> Interval:
    middle, half = total + Z**2 / 2, Z * sqrt(total * (n - total) / n + Z**2 / 4)
    return 100 * (middle - half) / (n + Z**2), 100 * (middle + half) / (n + Z**2)


def adjusted_wald(n: int, total: float, squares: float) -> Interval:
    mean = total / (n + 3)
    half = Z * sqrt(((squares + 1.5) / (n + 3) - mean**2) / (n + 3))
    return 100 * max(mean - half, -1), 100 * min(mean + half, 1)


def poisson(n: int, total: float, _squares: float) -> Interval:
    middle, half = total + Z**2 / 2, Z * sqrt(total + Z**2 / 4)
    return 1_000 * (middle - half) / n, 1_000 * (middle + half) / n


def student(low: int, high: int, n: int, total: float, squares: float) -> Interval:
    """The interval of a mean on a scale from `low` to `high`."""
    if n < 2:
        return None
    half = t_quantile(n - 1) * sqrt(max(squares - total**2 / n, 0) / (n - 1) / n)
    return max(total / n - half, low), min(total / n + half, high)


@cache
def t_quantile(freedom: int) -> float:
    """The 97.5 % quantile. The density of `atan(t / sqrt(freedom))` is a power of the cosine."""
    left = 0.475 * sqrt(pi) * exp(lgamma(freedom / 2) - lgamma((freedom + 1) / 2))
    angle, step = 0.0, 0.001 / sqrt(freedom)
    while (area := step * cos(angle + step / 2) ** (freedom - 1)) < left:
        angle, left = angle + step, left - area
    return sqrt(freedom) * tan(angle + step * left / area)

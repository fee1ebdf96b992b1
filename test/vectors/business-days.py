"""Writes business-days.tsv.gz. numpy moves the days, and zoneinfo gives the instants."""

import gzip
import random
from datetime import date, datetime, time, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import numpy

ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Jerusalem", "Pacific/Auckland", "America/Santiago"]
WEEKS = {"MON-FRI": "1111100", "SUN-THU": "1111001", "SAT-WED": "1110011", "MON-SUN": "1111111", "TUE,THU-FRI": "0101100"}
DAYS = {
    "1 * *": lambda day: day.day == 1,
    "L * *": lambda day: (day + timedelta(1)).day == 1,
    "15,28-31 * *": lambda day: day.day == 15 or day.day >= 28,
    "* * 0": lambda day: day.weekday() == 6,
    "* * *": lambda day: True,
}


def instant(day: date, clock: time, zone: ZoneInfo) -> int:
    """The first of a repeated time, and for a skipped one the first minute that exists."""
    local = datetime.combine(day, clock, zone)
    while datetime.fromtimestamp(local.timestamp(), zone).time() != local.time():
        local += timedelta(minutes=1)
    return int(local.timestamp())


def case(dice: random.Random) -> str:
    zone, week, days = (dice.choice(list(values)) for values in (ZONES, WEEKS, DAYS))
    roll = dice.choice(["Following", "Preceding", "ModifiedFollowing"])
    offset = dice.choice([0, dice.randint(-3, 3), dice.randint(-60, 60)])
    clock = time(dice.choice([0, 2, 2, 6, 23]), dice.choice([0, 30]))
    today = date(2024, 1, 1) + timedelta(dice.randrange(2000))
    after = instant(today, dice.choice([clock, time(12)]), ZoneInfo(zone))
    closures = [(dice.randint(-20, 70), dice.choice([1, 1, 4, 35])) for _ in range(dice.randrange(5))]
    holidays = [today + timedelta(first + i) for first, length in closures for i in range(length)]
    unmoved = [day for day in (today + timedelta(i) for i in range(-400, 500)) if DAYS[days](day)]
    moved = numpy.busday_offset(unmoved, offset, roll.lower(), WEEKS[week], holidays).tolist()
    starts = (instant(day, clock, ZoneInfo(zone)) for day in moved if day >= today)
    minutes = [(start - after) // 60 for start in starts if start > after][:4]
    cells = [f"{clock.minute} {clock.hour} {days}", zone, roll, offset, week, today, after]
    cells += [" ".join(f"{first}:{length}" for first, length in closures), " ".join(map(str, minutes))]
    return "\t".join(map(str, cells))


lines = "\n".join(case(random.Random(seed)) for seed in range(10_000))
Path(__file__).with_suffix(".tsv.gz").write_bytes(gzip.compress(lines.encode(), mtime=0))

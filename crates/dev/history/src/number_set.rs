//! Sets of small numbers.

use std::fmt;

/// A set of small numbers, stored as bits.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct NumberSet {
    /// Without trailing zeros, so that equal sets have equal words.
    words: Vec<u64>,
}

impl NumberSet {
    /// An empty set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a number.
    pub fn insert(&mut self, number: u32) {
        let (word, bit) = index(number);
        if self.words.len() <= word {
            self.words.resize(word + 1, 0);
        }
        self.words[word] |= bit;
    }

    /// Removes a number.
    pub fn remove(&mut self, number: u32) {
        let (word, bit) = index(number);
        if let Some(bits) = self.words.get_mut(word) {
            *bits &= !bit;
        }
        while self.words.last() == Some(&0) {
            self.words.pop();
        }
    }

    /// Whether the set contains a number.
    pub fn contains(&self, number: u32) -> bool {
        let (word, bit) = index(number);
        self.words.get(word).is_some_and(|bits| bits & bit != 0)
    }

    /// Whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// The number of elements.
    pub fn len(&self) -> usize {
        self.words.iter().map(|word| word.count_ones() as usize).sum()
    }

    /// Adds all numbers of another set.
    pub fn extend(&mut self, other: &NumberSet) {
        if self.words.len() < other.words.len() {
            self.words.resize(other.words.len(), 0);
        }
        for (word, more) in self.words.iter_mut().zip(&other.words) {
            *word |= more;
        }
    }

    /// The smallest number of this set that the other set lacks.
    pub fn first_missing_in(&self, other: &NumberSet) -> Option<u32> {
        self.iter().find(|number| !other.contains(*number))
    }

    /// The numbers in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = u32> + '_ {
        (0..).zip(&self.words).flat_map(|(at, &word)| {
            (0..64).filter(move |bit| word >> bit & 1 == 1).map(move |bit| at * 64 + bit)
        })
    }
}

impl FromIterator<u32> for NumberSet {
    fn from_iter<T: IntoIterator<Item = u32>>(numbers: T) -> Self {
        let mut set = NumberSet::new();
        numbers.into_iter().for_each(|number| set.insert(number));
        set
    }
}

/// The numbers as ranges: `{0-6, 9}`.
impl fmt::Debug for NumberSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut runs: Vec<(u32, u32)> = Vec::new();
        for number in self.iter() {
            match runs.last_mut() {
                Some((_, last)) if *last + 1 == number => *last = number,
                _ => runs.push((number, number)),
            }
        }
        let run = |(first, last): &(u32, u32)| match first == last {
            true => first.to_string(),
            false => format!("{first}-{last}"),
        };
        let runs: Vec<_> = runs.iter().map(run).collect();
        write!(f, "{{{}}}", runs.join(", "))
    }
}

fn index(number: u32) -> (usize, u64) {
    (number as usize / 64, 1 << (number % 64))
}

//! Common-cause failure groups: a cause that fails several members at once becomes a separate basic event.
//!
//! With n members and total probability Q of each, Qₖ is the probability of the event that fails exactly a given k of
//! them. The models and their formulas are those of NUREG/CR-4780 (Mosleh and others 1988) and the Open-PSA MEF.

/// The common-cause failure model, which splits the probability by the number of members that fail together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CcfModel {
    BetaFactor,
    /// Multiple Greek letters.
    Mgl,
    AlphaFactor,
    PhiFactor,
}

impl CcfModel {
    pub fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "beta-factor" => Self::BetaFactor,
            "MGL" => Self::Mgl,
            "alpha-factor" => Self::AlphaFactor,
            "phi-factor" => Self::PhiFactor,
            _ => return None,
        })
    }

    /// The level of the first factor. A level is the number of members that fail together.
    pub fn first_level(self, members: usize) -> usize {
        match self {
            Self::BetaFactor => members,
            Self::Mgl => 2,
            Self::AlphaFactor | Self::PhiFactor => 1,
        }
    }

    /// Qₖ / Q for k = 1, 2, …; `factors` are those from [`CcfModel::first_level`] on. Levels whose share is 0 have no
    /// events.
    pub fn shares(self, members: usize, factors: &[f64]) -> Vec<f64> {
        let among = |k: usize| combinations(members - 1, k - 1);
        match self {
            Self::BetaFactor => {
                let beta = factors.first().copied().unwrap_or_default();
                let mut shares = vec![0.0; members];
                shares[0] = 1.0 - beta;
                shares[members - 1] += beta;
                shares
            }
            Self::Mgl => {
                let mut product = 1.0;
                let mut shares = Vec::new();
                for k in 1..=factors.len() + 1 {
                    let next = factors.get(k - 1).copied().unwrap_or_default();
                    shares.push(product * (1.0 - next) / among(k));
                    product *= next;
                }
                shares
            }
            Self::AlphaFactor => {
                let sum: f64 = factors.iter().zip(1u32..).map(|(alpha, k)| alpha * f64::from(k)).sum();
                factors
                    .iter()
                    .enumerate()
                    .map(|(index, alpha)| (index + 1) as f64 * alpha / (among(index + 1) * sum))
                    .collect()
            }
            Self::PhiFactor => factors.to_vec(),
        }
    }
}

fn combinations(n: usize, k: usize) -> f64 {
    (0..k).fold(1.0, |product, i| product * (n - i) as f64 / (i + 1) as f64)
}

/// All sets of `size` out of `members`, in lexicographic order.
pub fn subsets(members: usize, size: usize) -> Vec<Vec<usize>> {
    let mut sets = Vec::new();
    let mut set: Vec<usize> = (0..size).collect();
    if size > members {
        return sets;
    }
    loop {
        sets.push(set.clone());
        let Some(position) = (0..size).rev().find(|position| set[*position] < members - size + position) else {
            return sets;
        };
        set[position] += 1;
        for after in position + 1..size {
            set[after] = set[after - 1] + 1;
        }
    }
}

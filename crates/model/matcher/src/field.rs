//! The compared fields, and what is assumed of each before any data is seen.

use crate::comparison::Shares;

/// The number of fields.
pub(crate) const FIELDS: usize = Field::ALL.len();

/// A compared property of a person. A field can depend on those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The first and middle names.
    FirstName,
    /// The last names.
    LastName,
    /// The generation, such as `jr`.
    Suffix,
    /// The gender.
    Gender,
    /// The birth date, or its year.
    BirthDate,
    /// The city.
    City,
    /// The postal code.
    PostalCode,
    /// The name of the street.
    Street,
    /// The house number.
    HouseNumber,
    /// The second line of the address.
    AddressLine,
    /// The state or province.
    Region,
    /// The place of birth.
    BirthPlace,
    /// The employer.
    Company,
    /// The email addresses.
    Email,
    /// The phone numbers.
    Phone,
    /// The numbers that only one person has.
    NationalId,
    /// The numbers that a family can share.
    Number,
}

impl Field {
    /// All fields, in order.
    pub const ALL: [Self; 17] = [
        Self::FirstName,
        Self::LastName,
        Self::Suffix,
        Self::Gender,
        Self::BirthDate,
        Self::City,
        Self::PostalCode,
        Self::Street,
        Self::HouseNumber,
        Self::AddressLine,
        Self::Region,
        Self::BirthPlace,
        Self::Company,
        Self::Email,
        Self::Phone,
        Self::NationalId,
        Self::Number,
    ];

    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::FirstName => "first_name",
            Self::LastName => "last_name",
            Self::Suffix => "suffix",
            Self::Gender => "gender",
            Self::BirthDate => "birth_date",
            Self::City => "city",
            Self::PostalCode => "postal_code",
            Self::Street => "street",
            Self::HouseNumber => "house_number",
            Self::AddressLine => "address_line",
            Self::Region => "region",
            Self::BirthPlace => "birth_place",
            Self::Company => "company",
            Self::Email => "email",
            Self::Phone => "phone",
            Self::NationalId => "national_id",
            Self::Number => "number",
        }
    }

    /// Whether it changes with a move.
    pub(crate) fn is_address(self) -> bool {
        (Self::City..=Self::Region).contains(&self)
    }

    /// Whether its values are nearly unique. A record can have several of them.
    pub(crate) fn is_code(self) -> bool {
        self >= Self::Email
    }

    /// The shares of the levels between two records of one person: `m`.
    pub(crate) fn of_duplicates(self) -> Shares {
        match self {
            Self::FirstName => [0.775, 0.09, 0.08, 0.02, 0.03, 0.005],
            Self::LastName => [0.81, 0.04, 0.08, 0.02, 0.01, 0.04],
            Self::Suffix | Self::Gender => [0.99, 0.0, 0.0, 0.0, 0.0, 0.01],
            Self::BirthDate => [0.91, 0.02, 0.04, 0.008, 0.02, 0.002],
            Self::City | Self::PostalCode | Self::Street => [0.76, 0.04, 0.06, 0.02, 0.0, 0.12],
            Self::HouseNumber | Self::Region | Self::BirthPlace => {
                [0.87, 0.03, 0.04, 0.01, 0.0, 0.05]
            }
            Self::AddressLine | Self::Company => [0.65, 0.06, 0.06, 0.03, 0.0, 0.2],
            // Profiles with an equal one are mostly joined already.
            Self::Email | Self::Phone | Self::Number => [0.25, 0.04, 0.09, 0.02, 0.0, 0.6],
            Self::NationalId => [0.9, 0.01, 0.06, 0.01, 0.0, 0.02],
        }
    }

    /// The same between strangers: `u`.
    pub(crate) fn of_strangers(self) -> Shares {
        match self {
            Self::FirstName => [4e-3, 2e-3, 1e-3, 5e-3, 3e-3, 0.99],
            Self::LastName => [1e-3, 3e-4, 5e-4, 2e-3, 1e-3, 0.99],
            Self::Suffix | Self::Gender => [0.5; 6],
            Self::BirthDate => [5e-5, 2e-5, 1e-3, 0.02, 4e-4, 0.98],
            Self::City | Self::BirthPlace => [0.03, 2e-3, 3e-3, 3e-3, 1.0, 0.96],
            Self::PostalCode => [3e-3, 1e-3, 0.02, 0.05, 1.0, 0.93],
            Self::Street => [1e-3, 5e-4, 3e-4, 1e-3, 1.0, 0.99],
            Self::HouseNumber => [0.02, 5e-3, 0.1, 0.1, 1.0, 0.87],
            Self::AddressLine | Self::Company => [0.01, 3e-3, 3e-3, 5e-3, 1.0, 0.98],
            Self::Region => [0.25, 0.02, 0.02, 0.01, 1.0, 0.7],
            Self::Email | Self::Phone | Self::NationalId | Self::Number => {
                [1e-7, 1e-5, 1e-5, 2e-4, 1.0, 1.0]
            }
        }
    }
}
